find_package(Python3 REQUIRED COMPONENTS Interpreter)

# Each test runs real nodes on its own ports.
foreach(name cli limits log pair peer_log self signals threads)
  add_test(NAME "e2e: ${name}"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties("e2e: ${name}" PROPERTIES
    LABELS e2e TIMEOUT 300
    ENVIRONMENT "PICCOLO=$<TARGET_FILE:piccolo>;PICCOLO_SANITIZE=${PICCOLO_SANITIZE}")
endforeach()

# It starts no real node, so it does not have the prefix `e2e`, which the run under ThreadSanitizer selects.
add_test(NAME "node: sim_config" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/sim_config_test.py)
set_tests_properties("node: sim_config" PROPERTIES TIMEOUT 600 ENVIRONMENT "PICCOLO=$<TARGET_FILE:piccolo>")
