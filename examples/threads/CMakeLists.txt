if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(threads LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  set(CMAKE_CXX_STANDARD 23)
endif()

# An ordinary program: it has debug information, and no sanitizer.
add_executable(theatre server.cpp)
target_link_libraries(theatre PRIVATE ${example_options})
target_compile_options(theatre PRIVATE -fno-sanitize=all -g)
target_link_options(theatre PRIVATE -fno-sanitize=all)
