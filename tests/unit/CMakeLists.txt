piccolo_test(unit_tests
  SOURCES
    block_pool_test.cpp
    cancellation_test.cpp
    datagram_test.cpp
    death.cpp
    endpoint_test.cpp
    error_test.cpp
    executor_test.cpp
    going_on_test.cpp
    frame_pool_test.cpp
    framing_test.cpp
    function_name_test.cpp
    indexed_heap_test.cpp
    listener_test.cpp
    logger_test.cpp
    mailbox_test.cpp
    nested_races_test.cpp
    nothing_lost_test.cpp
    race_test.cpp
    random_test.cpp
    rare_line_test.cpp
    ready_order_test.cpp
    scope_test.cpp
    stream_test.cpp
    task_test.cpp
    time_test.cpp
    unregister_test.cpp
    with_timeout_test.cpp
  LIBRARIES piccolo::core
  COST 15
  OPTIMISED
  PIECES
    PIECE cancellation_test.cpp executor_test.cpp unregister_test.cpp
    PIECE stream_test.cpp)

# A dropped task must fail to compile with this project's warnings. The same file compiles if the task is awaited, so the error
# has no other cause.
set(compile_task ${CMAKE_CXX_COMPILER} -std=c++23 -fsyntax-only -Werror=unused-result -Werror=unused-value
    -I${PROJECT_SOURCE_DIR}/core/include ${CMAKE_CURRENT_SOURCE_DIR}/compile/dropped_task.cpp)
piccolo_command_test("unit:task: a dropped task does not compile" COMMAND ${compile_task}
  EXIT_CODE 1 OUTPUT "error: [^\n]*a task that is not awaited never runs")
add_test(NAME "unit:task: an awaited task compiles" COMMAND ${compile_task} -DAWAITED)
set_tests_properties("unit:task: an awaited task compiles" PROPERTIES LABELS unit)

piccolo_command_test("unit:task: an older g++ is refused"
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 -E -w -o /dev/null -U__clang__ -U__GNUC__ -D__GNUC__=15
    -I${PROJECT_SOURCE_DIR}/core/include ${CMAKE_CURRENT_SOURCE_DIR}/compile/dropped_task.cpp
  EXIT_CODE 1 OUTPUT "Piccolo needs g[+][+] 16 or later")

set(compile_await ${CMAKE_CXX_COMPILER} -std=c++23 -fsyntax-only
    -I${PROJECT_SOURCE_DIR}/core/include ${CMAKE_CURRENT_SOURCE_DIR}/compile/not_awaitable.cpp)
piccolo_command_test("unit:task: awaiting another library names the cure" COMMAND ${compile_await} -DFOREIGN
  EXIT_CODE 1 OUTPUT "error: [^\n]*can only await a Task or an operation of Piccolo")
piccolo_command_test("unit:task: awaiting a named task names the cure" COMMAND ${compile_await} -DNAMED
  EXIT_CODE 1 OUTPUT "error: [^\n]*a task is awaited only once")
