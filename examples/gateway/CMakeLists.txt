if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(gateway LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
  find_package(CLI11 REQUIRED)
endif()

# piccolo::asio adds Asio to each source of a target, so the WebSocket has a target of its own.
add_library(gateway_web OBJECT web.cpp)
target_link_libraries(gateway_web PRIVATE ${example_options} piccolo::asio)
add_library(gateway STATIC board.cpp gateway.cpp)
target_link_libraries(gateway PUBLIC piccolo::rpc piccolo::tls PRIVATE ${example_options} gateway_web)

add_executable(gateway_node node.cpp)
target_link_libraries(gateway_node PRIVATE ${example_options} gateway piccolo::net_real piccolo::config CLI11::CLI11)
add_executable(gateway_world world.cpp)
target_link_libraries(gateway_world PRIVATE ${example_options} gateway piccolo::sim)

# The build fails if fields() leaves out a data member, or if code that runs in the simulator is not deterministic.
piccolo_lint(gateway)
piccolo_lint(gateway_world)
