if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(forgetful LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
endif()

add_executable(forgetful main.cpp)
target_link_libraries(forgetful PRIVATE ${example_options} piccolo::echo_world)
if(NOT PROJECT_NAME STREQUAL forgetful)
  piccolo_reuse_headers(forgetful)
  piccolo_optimise_less(forgetful RELEASE -Og)
endif()
