# Shortens the build: one precompiled header for all components, and little optimisation for code whose speed does not matter.

# Lets a target use the precompiled header of another, unless precompiled headers are turned off. CMake would then warn.
function(piccolo_reuse_from target owner)
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM ${owner})
  endif()
endfunction()

# piccolo_reuse_headers(target [UNOPTIMISED]) gives the precompiled header to a target that links fmt. Position-independent code needs
# its own header, and so does code that is compiled with -O0. Without unity builds there is none, so that a missing include is an error.
function(piccolo_reuse_headers target)
  cmake_parse_arguments(PARSE_ARGV 1 arg UNOPTIMISED "" "")
  if(NOT PICCOLO_UNITY)
    return()
  endif()
  get_target_property(is_pic ${target} POSITION_INDEPENDENT_CODE)
  set(headers piccolo_headers)
  if(is_pic)
    set(headers piccolo_pic_headers)
  endif()
  if(arg_UNOPTIMISED)
    string(APPEND headers _unoptimised)
  endif()
  if(NOT TARGET ${headers})
    file(CONFIGURE OUTPUT headers.cpp CONTENT "")
    add_library(${headers} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/headers.cpp)
    if(is_pic)
      piccolo_make_position_independent(${headers})
    endif()
    if(arg_UNOPTIMISED)
      target_compile_options(${headers} PRIVATE -O0)
    endif()
    target_link_libraries(${headers} PRIVATE piccolo_options fmt::fmt)
    target_precompile_headers(${headers} PRIVATE <algorithm> <charconv> <chrono> <coroutine> <deque> <expected> <filesystem>
      <functional> <list> <map> <memory> <optional> <ranges> <set> <span> <variant> <fmt/format.h>)
  endif()
  piccolo_reuse_from(${target} ${headers})
  # With a precompiled <string>, g++ warns of impossible sizes in its inlined copies (GCC PR 105329).
  target_compile_options(${target} PRIVATE
    "$<$<CXX_COMPILER_ID:GNU>:-Wno-error=invalid-pch;-Wno-stringop-overflow;-Wno-stringop-overread;-Wno-array-bounds>")
endfunction()

# Compiles a target that links fmt with -O0, and with the precompiled header for that level.
function(piccolo_do_not_optimise target)
  target_compile_options(${target} PRIVATE -O0)
  piccolo_reuse_headers(${target} UNOPTIMISED)
endfunction()

# piccolo_optimise_less(target [RELEASE -Olevel] [UNITS_OF source...])
# compiles a target, or its translation units with these sources, with this level in an optimised build with g++, and with -O0 under
# the address sanitizer. Call it after piccolo_in_pieces and piccolo_reuse_headers. -Og takes about 60 % of the time of -O3, and -O0
# under the sanitizer half of that of -O1.
function(piccolo_optimise_less target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "RELEASE" "UNITS_OF")
  if(PICCOLO_SANITIZE MATCHES address)
    set(options -O0)
    set(skips_headers ON)  # they were precompiled with optimisation
  elseif(arg_RELEASE AND piccolo_is_optimised AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # These warnings depend on the optimiser, and misfire in the standard library at lower levels (GCC PR 105651 and similar).
    set(options ${arg_RELEASE} -Wno-maybe-uninitialized -Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds
      -Wno-format-truncation -Wno-free-nonheap-object -Wno-mismatched-new-delete)
    # -O3 implies these options, and g++ ignores a precompiled header that differs in them.
    if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
      list(APPEND options -munroll-only-small-loops -mvzeroupper)
    endif()
    set(skips_headers OFF)
  else()
    return()
  endif()
  get_target_property(headers ${target} PRECOMPILE_HEADERS_REUSE_FROM)
  if(headers MATCHES "_unoptimised$")
    set(skips_headers OFF)
  endif()
  if(NOT "UNITS_OF" IN_LIST ARGN)
    target_compile_options(${target} PRIVATE ${options})
    if(skips_headers AND headers)
      piccolo_reuse_headers(${target} UNOPTIMISED)
    endif()
  endif()
  foreach(unit IN LISTS arg_UNITS_OF)
    get_source_file_property(is_separate ${unit} SKIP_UNITY_BUILD_INCLUSION)
    if(PICCOLO_UNITY AND NOT is_separate)  # options of a source itself would take it out of its unit
      get_source_file_property(group ${unit} UNITY_GROUP)
      set(unit ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/Unity/unity_${group}_cxx.cxx)
    endif()
    set_source_files_properties(${unit} PROPERTIES COMPILE_OPTIONS "${options}")
    if(skips_headers)
      set_source_files_properties(${unit} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
    endif()
  endforeach()
endfunction()
