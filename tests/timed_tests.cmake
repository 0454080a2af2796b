# ctest reads this file before the lists of tests. If the environment variable PICCOLO_CPU_TIMES names a file, each test runs through the
# script `timed`, which appends its CPU time to that file. ctest itself only measures real time, which hides a campaign on all cores.
if(NOT "$ENV{PICCOLO_CPU_TIMES}" STREQUAL "")
  set(piccolo_timer "${CMAKE_CURRENT_LIST_DIR}/timed")
  function(add_test name)
    # A list would drop empty arguments, and split those that contain a semicolon.
    set(command [["${piccolo_timer}" "${name}"]])
    math(EXPR last "${ARGC} - 1")
    foreach(index RANGE 1 ${last})
      string(APPEND command " \"\${ARGV${index}}\"")
    endforeach()
    cmake_language(EVAL CODE "_add_test(\"\${name}\" ${command})")
  endfunction()
endif()
