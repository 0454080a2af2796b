if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(counter LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
endif()

add_executable(counter main.cpp)
target_link_libraries(counter PRIVATE ${example_options} piccolo::sim)
