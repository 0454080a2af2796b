# The names of system calls, for messages.
find_path(syscall_headers asm/unistd_64.h REQUIRED
  HINTS /usr/include/${CMAKE_LIBRARY_ARCHITECTURE} DOC "The folder that has asm/unistd_64.h")
mark_as_advanced(syscall_headers)
file(STRINGS ${syscall_headers}/asm/unistd_64.h defines REGEX "^#define __NR_")
list(TRANSFORM defines REPLACE "^#define __NR_([a-z0-9_]+) ([0-9]+)$" "{\\2, \"\\1\"},\n")
list(JOIN defines "" names)
configure_file(cmake/call_names.cpp.in call_names.cpp @ONLY)

# libdw reads executables, their debug information and stacks. Zydis decodes instructions.
piccolo_component(posix
  SOURCES ${CMAKE_CURRENT_BINARY_DIR}/call_names.cpp
  DEPENDS piccolo::net_sim
  PRIVATE_DEPENDS piccolo::os piccolo_libdw Zydis::Zydis)
piccolo_in_pieces(piccolo_posix)
# A translation unit for each directory.
get_target_property(sources piccolo_posix SOURCES)
foreach(source IN LISTS sources)
  if(source MATCHES "/posix/src/(.+)/[^/]+$")
    string(REPLACE / _ directory ${CMAKE_MATCH_1})
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${directory})
  endif()
endforeach()
if(PICCOLO_UNITY)
  target_precompile_headers(piccolo_posix PRIVATE
    <algorithm> <deque> <filesystem> <functional> <list> <map> <set> <fmt/format.h> <piccolo/core/env.hpp> <piccolo/core/scope.hpp>)
endif()
