cmake_minimum_required(VERSION 4.4)
project(piccolo VERSION 0.8.0 LANGUAGES CXX)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "Piccolo needs g++ 16 or later, but ${CMAKE_CXX_COMPILER} is g++ ${CMAKE_CXX_COMPILER_VERSION}. "
    "Choose another compiler with -DCMAKE_CXX_COMPILER=PATH, in a new build directory.")
endif()

# The defaults are for users. CMakePresets.json has the settings for work on Piccolo.
option(PICCOLO_WERROR "Warnings are errors" OFF)
option(PICCOLO_BUILD_TESTS "Build the tests" OFF)
option(PICCOLO_BUILD_BENCH "Build the benchmarks" OFF)
option(PICCOLO_BUILD_EXAMPLES "Build the examples" OFF)
option(PICCOLO_UNITY "Compile the components as unity builds" ON)
option(PICCOLO_SEPARATE_EDITS "Compile sources that differ from HEAD outside their unity builds" OFF)
set(PICCOLO_TEST_COMPONENT "" CACHE STRING "Require only the packages for the tests of these components (tests/components.txt)")
set(PICCOLO_PRESET "" CACHE STRING "Set by ./dev, to notice when CMake has reset this cache")
set(PICCOLO_SANITIZE "" CACHE STRING "Sanitizers for the whole build: address,undefined or thread")
option(PICCOLO_UBSAN_EVERYWHERE "With OFF, the sanitizer `undefined` only instruments the code that runs in production" ON)

# For Piccolo's targets only: nothing that is set here reaches the project that adds this folder.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # Piccolo has none, and the scan would rule out unity builds

if(NOT CMAKE_RUNTIME_OUTPUT_DIRECTORY)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endif()
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  find_program(Python3_EXECUTABLE python3 HINTS /usr/bin)  # Debian's, which has the packages that the tests import
  find_program(PICCOLO_CCACHE ccache)
  mark_as_advanced(PICCOLO_CCACHE)
  if(PICCOLO_CCACHE AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
    set(CMAKE_CXX_COMPILER_LAUNCHER bash ${PROJECT_SOURCE_DIR}/cmake/cached_compile ${PICCOLO_CCACHE} ${PROJECT_SOURCE_DIR})
  endif()
elseif(PICCOLO_SANITIZE)
  message(FATAL_ERROR "PICCOLO_SANITIZE is for Piccolo's own build. "
    "To sanitize a project and Piccolo with it, put -fsanitize=${PICCOLO_SANITIZE} into CMAKE_CXX_FLAGS.")
endif()

if(PICCOLO_SANITIZE)
  add_compile_options(-fsanitize=${PICCOLO_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  if(PICCOLO_SANITIZE MATCHES address)  # which finds these overflows too
    add_compile_options(-fno-sanitize=object-size)
  endif()
  if(NOT PICCOLO_UBSAN_EVERYWHERE)  # it takes a third of the time to compile
    add_compile_options($<$<NOT:$<BOOL:$<TARGET_PROPERTY:PICCOLO_RUNS_IN_PRODUCTION>>>:-fno-sanitize=undefined>)
  endif()
  add_link_options(-fsanitize=${PICCOLO_SANITIZE})
  add_compile_definitions(FMT_CONSTEVAL=)  # the other builds check format strings, which takes a tenth of their time
endif()

add_library(piccolo_options INTERFACE)
target_compile_options(piccolo_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast
  -Woverloaded-virtual -Wdouble-promotion -Wformat=2 -Wimplicit-fallthrough -Wunused-result
  $<$<BOOL:${PICCOLO_WERROR}>:-Werror>
  # g++ sees null pointers that cannot be once it inlines, so this one is left to clang.
  $<$<CXX_COMPILER_ID:Clang>:-Wnull-dereference>
  # `std::expected` is [[nodiscard]], so clang warns of each `co_await f();` whose failure does not matter. g++ finds all other cases.
  $<$<CXX_COMPILER_ID:Clang>:-Wno-unused-value>
  # g++ takes a reference from a function with a temporary argument for a dangling one.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-dangling-reference>)
# With this much heap, in kB, g++ rarely collects garbage, and compiles faster.
target_compile_options(piccolo_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
if(PICCOLO_SANITIZE OR NOT PROJECT_IS_TOP_LEVEL)
  # The checks that a sanitizer inserts hide initialisations from g++, and so do some optimisation levels that a user may choose.
  target_compile_options(piccolo_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
endif()
get_property(many_build_types GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
string(COMPARE EQUAL "${CMAKE_BUILD_TYPE}" Release piccolo_is_optimised)
if(NOT CMAKE_BUILD_TYPE AND NOT many_build_types AND NOT CMAKE_CXX_FLAGS MATCHES "(^| )-O")
  set(piccolo_is_optimised ON)
  if(PROJECT_IS_TOP_LEVEL)
    set_property(CACHE CMAKE_BUILD_TYPE PROPERTY VALUE Release)
  else()
    message(STATUS "CMAKE_BUILD_TYPE is empty: Piccolo's own sources are compiled with -O2")
    add_compile_options(-O2)
  endif()
endif()
# A fused multiplication and addition rounds differently, and would give other runs on ARM.
target_compile_options(piccolo_options INTERFACE -ffp-contract=off)

include(cmake/components.cmake)
include(cmake/add_test.cmake)
include(lint/piccolo_lint.cmake)

foreach(name IN LISTS piccolo_libraries piccolo_programs)
  add_subdirectory(${piccolo_${name}_directory})
endforeach()

foreach(name IN LISTS piccolo_libraries piccolo_programs)
  if(NOT piccolo_${name}_directory MATCHES "^(net_sim|sim|programs|cli/run|compat)|/world$")
    string(REGEX REPLACE "^piccolo_piccolo$" piccolo target piccolo_${name})
    set_target_properties(${target} PROPERTIES PICCOLO_RUNS_IN_PRODUCTION ON)
  endif()
endforeach()

# Command lines, piccolo.toml and deprecated functions need no speed.
foreach(target IN ITEMS piccolo_program_file piccolo_compose piccolo_bundle piccolo_compat piccolo_compat_sim piccolo)
  if(TARGET ${target})
    piccolo_optimise_less(${target} RELEASE -Og)
  endif()
endforeach()

if(PROJECT_IS_TOP_LEVEL)
  include(cmake/install.cmake)
  include(cmake/packaging/debian.cmake)
else()
  list(TRANSFORM piccolo_libraries PREPEND piccolo_ OUTPUT_VARIABLE own_targets)
  set_target_properties(${own_targets} ${piccolo_programs} PROPERTIES PICCOLO_OWN_TARGET ON)
  include(compat/attach.cmake)
endif()
set(example_options piccolo_options)  # empty where a copy of an example is a project of its own
if(PICCOLO_BUILD_EXAMPLES)
  add_subdirectory(examples)
elseif(PROJECT_IS_TOP_LEVEL AND TARGET piccolo_echo_world)
  add_subdirectory(examples/forgetful EXCLUDE_FROM_ALL)  # for `./dev run`
endif()
if(PICCOLO_BUILD_BENCH OR PICCOLO_BUILD_TESTS)
  enable_testing()
endif()
if(PICCOLO_BUILD_TESTS)
  add_subdirectory(tests)
endif()
if(piccolo_is_complete AND (PICCOLO_BUILD_BENCH OR PICCOLO_BUILD_TESTS))
  add_subdirectory(bench)
endif()
piccolo_print_summary()
