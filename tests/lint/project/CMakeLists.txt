# A user's project. project_test.py builds it with and without a mistake in node.cpp.
cmake_minimum_required(VERSION 4.4)
project(user LANGUAGES CXX)
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)  # libraries then build without their dependencies
set(CMAKE_EXPORT_COMPILE_COMMANDS OFF)
add_subdirectory(${PICCOLO} piccolo EXCLUDE_FROM_ALL)

add_library(node STATIC src/node.cpp)
target_include_directories(node PRIVATE include)
target_link_libraries(node PRIVATE piccolo::core)
piccolo_lint(node ALLOW det-thread)
