if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(raft LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  set(CMAKE_CXX_STANDARD 23)
  find_package(piccolo REQUIRED)
endif()

find_package(PkgConfig)
if(PkgConfig_FOUND)
  pkg_check_modules(RAFT IMPORTED_TARGET raft>=0.15 raft<0.16 libuv)
endif()
if(NOT RAFT_FOUND AND PROJECT_NAME STREQUAL raft)
  message(FATAL_ERROR "This example needs pkgconf, libuv1-dev and libraft-dev 0.15, which Debian 12 has")
elseif(NOT RAFT_FOUND)
  message(STATUS "The example of libraft is not built: it needs libraft-dev 0.15, which Debian 12 has")
  return()
endif()

# The program under test does not use Piccolo. It runs for real, too.
add_executable(numbers numbers.cpp)
target_link_libraries(numbers PRIVATE PkgConfig::RAFT)

add_executable(raft main.cpp)
target_link_libraries(raft PRIVATE ${example_options} piccolo::sim piccolo::posix fmt::fmt)
target_compile_definitions(raft PRIVATE NUMBERS="$<TARGET_FILE:numbers>")
add_dependencies(raft numbers)
