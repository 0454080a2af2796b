if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(journal LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
  find_package(CLI11 REQUIRED)
endif()

add_library(journal STATIC journal.cpp records.cpp)
target_link_libraries(journal PUBLIC piccolo::rpc piccolo::tls PRIVATE ${example_options})

add_executable(journal_node node.cpp)
target_link_libraries(journal_node PRIVATE ${example_options} journal piccolo::net_real piccolo::config CLI11::CLI11)
add_executable(journal_world world.cpp)
target_link_libraries(journal_world PRIVATE ${example_options} journal piccolo::sim)

# The build fails if fields() leaves out a data member, or if code that runs in the simulator is not deterministic.
piccolo_lint(journal)
piccolo_lint(journal_world)
