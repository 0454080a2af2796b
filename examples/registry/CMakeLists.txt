if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(registry LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
  find_package(GTest REQUIRED)
endif()
find_package(Threads REQUIRED)

# The server and its tests know nothing about Piccolo.
add_library(registry registry.cpp)
set_target_properties(registry PROPERTIES CXX_STANDARD 17)
target_link_libraries(registry PRIVATE Threads::Threads)
# It compiles the server's source itself, so that it can have other options, such as a sanitizer.
add_executable(registry_server main.cpp registry.cpp)
set_target_properties(registry_server PROPERTIES CXX_STANDARD 17)
target_link_libraries(registry_server PRIVATE Threads::Threads)
if(GTest_FOUND)
  add_executable(registry_test registry_test.cpp)
  set_target_properties(registry_test PROPERTIES CXX_STANDARD 17)
  target_link_libraries(registry_test PRIVATE registry GTest::gtest_main)
endif()

add_executable(registry_world world.cpp)
target_link_libraries(registry_world PRIVATE ${example_options} registry piccolo::programs)
