piccolo_test(shrink_tests
  SOURCES
    broken_test.cpp
    emitted_case.inc
    emitted_test.cpp
    regressions_test.cpp
    shrink_test.cpp
    spelled_out_test.cpp
    variants.cpp
  LIBRARIES piccolo::zoo piccolo::echo_world fmt::fmt
  COST 40)
target_compile_definitions(shrink_tests PRIVATE PICCOLO_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME "shrink:command"
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/command_test.py $<TARGET_FILE:zoo>)
set_tests_properties("shrink:command" PROPERTIES LABELS shrink TIMEOUT ${default_timeout})

piccolo_add_test(NAME shrink:regressions COMMAND zoo REPROS ../regressions PROPERTIES LABELS shrink TIMEOUT ${default_timeout})
