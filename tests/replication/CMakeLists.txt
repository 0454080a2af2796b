piccolo_test(replication_tests
  SOURCES command_test.cpp early_destruction_test.cpp feature_mistakes_test.cpp group_test.cpp leader_task_test.cpp
    machine_test.cpp mistakes_test.cpp operations_test.cpp parsers_test.cpp recovery_test.cpp settle_test.cpp time_test.cpp
    timers_test.cpp versions_test.cpp watches_test.cpp
  LIBRARIES piccolo::replication_world piccolo::consensus COST 30)
target_include_directories(replication_tests PRIVATE ${PROJECT_SOURCE_DIR}/service/replication/src)

# Optimised as users would, because some bugs of a compiler's coroutines only show then.
add_executable(tally_node tally_node.cpp)
target_link_libraries(tally_node PRIVATE piccolo_options fast_linker piccolo::replication piccolo::net_real)
piccolo_reuse_headers(tally_node)
piccolo_optimise_less(tally_node RELEASE -O2)
add_test(NAME replication:real COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/real_test.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_test(NAME replication:misuse COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/misuse_test.py ${CMAKE_CXX_COMPILER})
set_tests_properties(replication:real replication:misuse PROPERTIES LABELS replication TIMEOUT ${default_timeout})

set(seeds 100)
if(PICCOLO_SANITIZE)
  set(seeds 20)
endif()
if(TARGET bank_world)
  piccolo_command_test("replication:the bank's world" COMMAND bank_world sim --seeds 1..${seeds} --shard none
    EXIT_CODE 0 OUTPUT "all ${seeds} seeds passed")
else()
  piccolo_left_out("replication:the bank's world" ${needs_examples})
endif()
if(TARGET leases_world)
  piccolo_command_test("replication:the registry's world" COMMAND leases_world sim --seeds 1..${seeds} --shard none
    EXIT_CODE 0 OUTPUT "all ${seeds} seeds passed")
  add_test(NAME "replication:the registry's backlog"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/leases_backlog_test.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  set_tests_properties("replication:the registry's backlog" PROPERTIES LABELS replication TIMEOUT ${default_timeout})
else()
  piccolo_left_out("replication:the registry's world" ${needs_examples})
  piccolo_left_out("replication:the registry's backlog" ${needs_examples})
endif()

# The checks of `BlockingClient`, against a real member and in a function node.
add_executable(blocking_node blocking_node.cpp)
target_link_libraries(blocking_node PRIVATE piccolo_options fast_linker piccolo::replication piccolo::net_real)
target_compile_options(blocking_node PRIVATE -O0)
add_test(NAME "replication:a blocking client"
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/blocking_test.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
set_tests_properties("replication:a blocking client" PROPERTIES LABELS replication TIMEOUT ${default_timeout})
if(TARGET piccolo_posix AND NOT PICCOLO_SANITIZE)
  add_executable(blocking_world blocking_world.cpp)
  target_link_libraries(blocking_world PRIVATE piccolo_options piccolo::replication piccolo::net_real piccolo::programs)
  target_compile_options(blocking_world PRIVATE -O0)
  piccolo_command_test("replication:a blocking client in a function node" COMMAND blocking_world sim --seeds 1..5 --shard none
    EXIT_CODE 0 OUTPUT "all 5 seeds passed")
else()
  piccolo_left_out("replication:a blocking client in a function node" ${needs_plain_x86})
endif()

# For leases_test.py, which is a part of `./dev test-long replication`.
add_library(member_faults MODULE EXCLUDE_FROM_ALL member_faults.cpp)
target_link_libraries(member_faults PRIVATE piccolo_options)
set_target_properties(member_faults PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
