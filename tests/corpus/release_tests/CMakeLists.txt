# Builds directories of an earlier release's tests, unchanged, against an installed Piccolo. ../release_tests.py uses it.
#
# Their own CMakeLists.txt say what to build. This project stands in for what those files expect from the rest of their tree.
cmake_minimum_required(VERSION 3.25)
project(release_tests LANGUAGES CXX)
set(TESTS "" CACHE PATH "The directory tests/ of the release")
set(DIRECTORIES "" CACHE STRING "Its directories to build")
set(LEFT_OUT "" CACHE STRING "The files of test cases not to compile, as DIRECTORY/FILE")

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_EXTENSIONS OFF)
find_package(piccolo REQUIRED COMPONENTS sim net_real node rpc tls asio echo_world replication_world piccolo)
find_package(Catch2 REQUIRED)
find_package(rapidcheck REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Python3 REQUIRED COMPONENTS Interpreter)
list(APPEND CMAKE_MODULE_PATH ${Catch2_DIR})
include(Catch)
enable_testing()
set(default_timeout 300)  # seconds
set(skip_code 4)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
get_target_property(installed_program piccolo::piccolo LOCATION)
file(MAKE_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
file(CREATE_LINK ${installed_program} ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/piccolo SYMBOLIC)
cmake_path(GET TESTS PARENT_PATH PROJECT_SOURCE_DIR)

# Some helpers of the tests start processes with the internal library `os`, whose headers are not installed.
file(MAKE_DIRECTORY ${TESTS}/piccolo)
file(CREATE_LINK ${CMAKE_CURRENT_LIST_DIR}/../../../support/os/include/piccolo/os ${TESTS}/piccolo/os SYMBOLIC)

add_library(piccolo_options INTERFACE)
add_library(fast_linker INTERFACE)
add_library(plain_tests_options INTERFACE)
target_include_directories(plain_tests_options INTERFACE ${TESTS})
target_link_libraries(plain_tests_options INTERFACE piccolo::net_sim Catch2::Catch2 rapidcheck)
target_compile_definitions(plain_tests_options INTERFACE CATCH_CONFIG_FAST_COMPILE)
file(CONFIGURE OUTPUT empty.cpp CONTENT "")
add_library(plain_tests OBJECT ${PROJECT_BINARY_DIR}/empty.cpp)
target_link_libraries(plain_tests PRIVATE plain_tests_options)
target_precompile_headers(plain_tests PRIVATE ${TESTS}/precompiled.hpp)
add_library(piccolo_test_main OBJECT ${TESTS}/main.cpp)
target_link_libraries(piccolo_test_main PRIVATE Catch2::Catch2)
add_link_options(-fuse-ld=lld)

# As in cmake/components.cmake. The sources of a piece can only be compiled together with each other.
function(piccolo_in_pieces target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  set(piece 0)
  foreach(word IN LISTS sources ARGN)
    if(word STREQUAL "PIECE")
      math(EXPR piece "${piece} + 1")
    else()
      set_source_files_properties(${word} PROPERTIES UNITY_GROUP ${piece})
    endif()
  endforeach()
endfunction()

# As in tests/CMakeLists.txt, but never optimised.
function(piccolo_test target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "OPTIMISED" "LABELS;COST" "SOURCES;LIBRARIES;WORLDS;PIECES")
  get_filename_component(directory ${CMAKE_CURRENT_SOURCE_DIR} NAME)
  foreach(file IN LISTS LEFT_OUT)
    string(REGEX REPLACE "^${directory}/" "" source ${file})
    list(REMOVE_ITEM arg_SOURCES ${source})
  endforeach()
  add_executable(${target} ${arg_SOURCES})
  piccolo_in_pieces(${target} ${arg_PIECES})
  target_link_libraries(${target} PRIVATE plain_tests_options ${arg_LIBRARIES} piccolo::os piccolo_test_main)
  target_precompile_headers(${target} REUSE_FROM plain_tests)
  catch_discover_tests(${target} TEST_PREFIX "${directory}:" PROPERTIES TIMEOUT ${default_timeout} SKIP_RETURN_CODE ${skip_code})
endfunction()

# Tests of commands match texts for people, which a release may change. Their names remain, so that they can be given properties.
function(piccolo_command_test name)
  add_test(NAME "${name}" COMMAND false CONFIGURATIONS never)
endfunction()

# Fuzzers have no cases of their own, and nothing is optimised here.
foreach(name IN ITEMS piccolo_left_out piccolo_fuzzer piccolo_optimise_less)
  function(${name})
  endfunction()
endforeach()

foreach(directory IN LISTS DIRECTORIES)
  add_subdirectory(${TESTS}/${directory} ${directory})
endforeach()
