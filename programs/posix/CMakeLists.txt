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

# The directories of each translation unit. Few units compile faster, as each instantiates the same templates.
set(machine machine)
set(memory memory memory/turns image coverage files time)
set(processes fs process calls/paths)
set(calls calls calls/io calls/time calls/process scheduler sockets calls/sockets calls/memory)
set(rarely_used proc terminal debug calls/ipc calls/system)
set(pieces)
foreach(unit IN ITEMS machine memory processes calls rarely_used)
  list(TRANSFORM ${unit} REPLACE ".+" "src/\\0/*.cpp")
  file(GLOB ${unit} ${${unit}})
  list(APPEND pieces PIECE ${${unit}})
endforeach()
# Only the programs that use `function_node` get its initialiser.
piccolo_in_pieces(piccolo_posix ${pieces} PIECE ${CMAKE_CURRENT_SOURCE_DIR}/src/function_node.cpp)
piccolo_optimise_less(piccolo_posix RELEASE -O2 UNITS_OF ${processes} ${calls})
piccolo_optimise_less(piccolo_posix RELEASE -Og UNITS_OF ${rarely_used})
