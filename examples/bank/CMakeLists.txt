if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(bank LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
endif()

add_executable(bank main.cpp)
target_link_libraries(bank PRIVATE ${example_options} piccolo::replication)
add_executable(bank_pay pay.cpp)
target_link_libraries(bank_pay PRIVATE ${example_options} piccolo::replication piccolo::net_real)
add_executable(bank_world world.cpp)
target_link_libraries(bank_world PRIVATE ${example_options} piccolo::replication_world)

# The build fails if fields() leaves out a data member, or if code that runs in the simulator is not deterministic.
piccolo_lint(bank)
piccolo_lint(bank_world)
