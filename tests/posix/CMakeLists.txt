# The programs in the simulations. They have no sanitizer, or one of their own.
add_executable(posix_subject subject.cpp subject_edges.cpp subject_files.cpp subject_instructions.cpp
  subject_interfaces.cpp subject_locks.cpp subject_options.cpp subject_processes.cpp subject_unix.cpp)
# Tests look at the stack frames of the first of these two, and at the machine code of the second.
piccolo_in_pieces(posix_subject PIECE subject.cpp PIECE subject_instructions.cpp)
add_executable(posix_locks locks.cpp)
add_executable(posix_sanitized_address sanitized_program.cpp)
add_executable(posix_sanitized_thread sanitized_program.cpp)
add_executable(posix_loaded_code loaded_code.cpp)
add_executable(posix_stripped_code loaded_code.cpp)
target_link_options(posix_stripped_code PRIVATE -s)
add_library(posix_history_library SHARED history_library.cpp)
add_executable(posix_history history.cpp)
target_link_libraries(posix_history PRIVATE posix_history_library)
set(programs posix_subject posix_locks posix_sanitized_address posix_sanitized_thread posix_loaded_code
  posix_stripped_code posix_history_library posix_history)
foreach(program IN LISTS programs)
  target_link_libraries(${program} PRIVATE piccolo_options)
  target_compile_options(${program} PRIVATE -fno-sanitize=all -g -fno-optimize-sibling-calls)
  target_link_options(${program} PRIVATE -fno-sanitize=all)
endforeach()
foreach(sanitizer address thread)
  target_compile_options(posix_sanitized_${sanitizer} PRIVATE -fsanitize=${sanitizer})
  target_link_options(posix_sanitized_${sanitizer} PRIVATE -fsanitize=${sanitizer})
endforeach()

file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cpp)
list(REMOVE_ITEM sources suites_test.cpp)
piccolo_test(posix_tests SOURCES ${sources} LIBRARIES piccolo::posix
  PIECES
    PIECE loader_test.cpp lock_test.cpp)
target_compile_definitions(posix_tests PRIVATE PICCOLO_SUBJECT="$<TARGET_FILE:posix_subject>"
  PICCOLO_CASES="$<TARGET_FILE:kernel_cases>"
  PICCOLO_HISTORY="$<TARGET_FILE:posix_history>"
  PICCOLO_HISTORY_LIBRARY="$<TARGET_FILE:posix_history_library>"
  PICCOLO_LOADED_CODE="$<TARGET_FILE:posix_loaded_code>"
  PICCOLO_STRIPPED_CODE="$<TARGET_FILE:posix_stripped_code>"
  PICCOLO_LOCKS="$<TARGET_FILE:posix_locks>"
  PICCOLO_SANITIZED="$<TARGET_FILE_DIR:posix_locks>/posix_sanitized_")
target_include_directories(posix_tests PRIVATE ${PROJECT_SOURCE_DIR}/programs/posix/src)
add_dependencies(posix_tests kernel_cases ${programs})
if(NOT PICCOLO_SANITIZE)
  target_sources(posix_tests PRIVATE suites_test.cpp)
  target_compile_definitions(posix_tests PRIVATE
    PICCOLO_CONFORMANCE_TESTS="$<TARGET_FILE:conformance_tests>"
    PICCOLO_REAL_TESTS="$<TARGET_FILE:test_real>"
    PICCOLO_STORAGE_TESTS="$<TARGET_FILE:storage_tests>")
  add_dependencies(posix_tests conformance_tests test_real storage_tests)

  add_executable(node_cluster node_cluster.cpp node_process.cpp store_processes.cpp)
  target_link_libraries(node_cluster PRIVATE piccolo_options piccolo::node_world piccolo::posix)
  piccolo_in_pieces(node_cluster)
  target_compile_options(node_cluster PRIVATE -O0)
  add_dependencies(node_cluster piccolo)
  foreach(world_and_seeds IN ITEMS "one-thread;15" "three-threads;15" "store;30")
    list(GET world_and_seeds 0 world)
    list(GET world_and_seeds 1 seeds)
    piccolo_command_test("posix:cluster of piccolo node: ${world}"
      COMMAND node_cluster sim --world ${world} --seeds 1..${seeds} --shard none
      EXIT_CODE 0 OUTPUT "all ${seeds} seeds passed")
  endforeach()
else()
  piccolo_left_out("posix:our own programs in the simulated kernel" ${needs_plain_build})
endif()

add_subdirectory(limits)

# The command line, with programs that everybody has.
if(TARGET piccolo-run)
  set(server "web=/usr/bin/python3 -m http.server 80")
  set(client "/usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/get.py")
  piccolo_command_test("posix:piccolo-run" COMMAND piccolo-run --node ${server} --client ${client} --seeds 1..2 --shard none
    --duration 10s
    EXIT_CODE 0 OUTPUT "all 2 seeds passed")
  set(subject "$<TARGET_FILE:posix_subject>")
  piccolo_command_test("posix:two programs on a host"
    COMMAND piccolo-run --node "a=${subject} server" --node "a=${subject} client" replay 1 --faults none --duration 2s
    EXIT_CODE 0 OUTPUT "a-2 +client read: welcome")
else()
  piccolo_left_out("posix:piccolo-run" ${needs_x86})
endif()
