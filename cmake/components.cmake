# Chooses the components that can be built on this machine, and has the functions that define them.
include(${CMAKE_CURRENT_LIST_DIR}/compile_time.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/dependencies.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/edited_sources.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/optional_libraries.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/private_boost.cmake)

# Sets piccolo_libraries and piccolo_programs, and piccolo_NAME_directory and piccolo_NAME_kind for each of them.
set(piccolo_libraries)
set(piccolo_programs)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/components.txt)
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/components.txt rows REGEX "^[a-z]")
foreach(row IN LISTS rows)
  separate_arguments(kind UNIX_COMMAND "${row}")
  list(POP_FRONT kind name directory)
  set(piccolo_${name}_directory ${directory})
  set(piccolo_${name}_kind ${kind})
  if("x86" IN_LIST kind AND NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    continue()
  elseif("program" IN_LIST kind)
    list(APPEND piccolo_programs ${name})
  else()
    list(APPEND piccolo_libraries ${name})
  endif()
endforeach()

set(piccolo_find_scope GLOBAL)  # a project that adds this directory sees the targets too
set(left_out)
set(piccolo_missing_packages)
foreach(name IN LISTS piccolo_libraries piccolo_programs)
  piccolo_find_optional(${name})
  piccolo_find_dependencies(${name} links compiles)
  if(piccolo_${name}_missing)
    list(APPEND left_out ${name})
    list(APPEND piccolo_missing_packages ${piccolo_${name}_missing})
    piccolo_add_placeholder(${name})
  endif()
endforeach()
list(REMOVE_ITEM piccolo_libraries ${left_out})
list(REMOVE_ITEM piccolo_programs ${left_out})
list(REMOVE_DUPLICATES piccolo_missing_packages)
# The tests of the framework need only these, and all others need every library.
set(for_tests ${piccolo_piccolo_missing} ${piccolo_tls_missing})
string(COMPARE EQUAL "${piccolo_missing_packages}" "" piccolo_is_complete)
if(PICCOLO_BUILD_BENCH)
  set(for_tests ${piccolo_missing_packages})
endif()
if(for_tests AND (PICCOLO_BUILD_TESTS OR PICCOLO_BUILD_EXAMPLES OR PICCOLO_BUILD_BENCH))
  piccolo_explain_missing(explanation "With its tests, examples or benchmarks, Piccolo" ${for_tests})
  message(FATAL_ERROR "${explanation}")
elseif(piccolo_core_missing)
  piccolo_explain_missing(explanation Piccolo ${piccolo_core_missing})
  message(FATAL_ERROR "${explanation}")
elseif(piccolo_piccolo_missing AND PROJECT_IS_TOP_LEVEL)
  piccolo_explain_missing(explanation "The program piccolo is left out. It" ${piccolo_piccolo_missing})
  message(WARNING "${explanation}")
endif()

# Lets a shared library link the target. Calls within it stay direct, so an executable is as fast as before.
function(piccolo_make_position_independent target)
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  target_compile_options(${target} PRIVATE -fno-semantic-interposition)
endfunction()

# piccolo_component(name [SOURCES generated-file...] [DEPENDS public-target...] [PRIVATE_DEPENDS target...]
#                        [BUILD_DEPENDS target...])
# makes the static library piccolo::name of this directory: public headers in include/, all else in src/.
# BUILD_DEPENDS only have headers, which only src/ includes: who uses the installed library does not need them.
function(piccolo_component name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;DEPENDS;PRIVATE_DEPENDS;BUILD_DEPENDS")
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "piccolo_component(${name}): unknown argument ${arg_UNPARSED_ARGUMENTS}; use SOURCES, DEPENDS, PRIVATE_DEPENDS and BUILD_DEPENDS")
  endif()
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/*.cpp)
  add_library(piccolo_${name} STATIC ${sources} ${arg_SOURCES})
  add_library(piccolo::${name} ALIAS piccolo_${name})
  if(NOT PROJECT_IS_TOP_LEVEL)  # built when something links it
    set_target_properties(piccolo_${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
  # The simulated kernel owns the signals and much of the address space of its process, so it is only for executables.
  if(NOT "x86" IN_LIST piccolo_${name}_kind AND NOT PICCOLO_SANITIZE)
    piccolo_make_position_independent(piccolo_${name})
  endif()
  target_compile_features(piccolo_${name} PUBLIC cxx_std_23)
  target_include_directories(piccolo_${name} PUBLIC $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> PRIVATE src)
  list(TRANSFORM arg_BUILD_DEPENDS REPLACE "(.+)" "$<BUILD_INTERFACE:\\1>")
  target_link_libraries(piccolo_${name} PUBLIC ${arg_DEPENDS}
    PRIVATE $<BUILD_INTERFACE:piccolo_options> ${arg_PRIVATE_DEPENDS} ${arg_BUILD_DEPENDS})
  if(arg_DEPENDS OR arg_PRIVATE_DEPENDS)  # then it links fmt, through core
    piccolo_reuse_headers(piccolo_${name})
  endif()
endfunction()

# piccolo_in_pieces(target [PIECE source...]...)
# compiles the sources of a target as one (a unity build): in half the time, and calls between the files can be inlined. Each PIECE
# is compiled apart from the rest, for sources that use the same local names as others.
function(piccolo_in_pieces target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${PICCOLO_UNITY} UNITY_BUILD_MODE GROUP
    UNITY_BUILD_CODE_BEFORE_INCLUDE "// NOLINTNEXTLINE(bugprone-suspicious-include)")
  get_target_property(sources ${target} SOURCES)
  set(piece 0)
  foreach(word IN LISTS sources ARGN)
    if(word STREQUAL "PIECE")
      math(EXPR piece "${piece} + 1")
    else()
      set_source_files_properties(${word} PROPERTIES UNITY_GROUP ${piece})
    endif()
  endforeach()
  piccolo_separate_edited_sources(${target})
  # What is in a source's own namespace, g++ takes for something that other sources might see.
  target_compile_options(${target} PRIVATE
    $<$<AND:$<BOOL:${PICCOLO_UNITY}>,$<CXX_COMPILER_ID:GNU>>:-Wno-subobject-linkage>)
endfunction()
