find_package(Python3 REQUIRED COMPONENTS Interpreter)
# A program must be sanitized if its libraries are, and nobody installs sanitized libraries.
if(NOT PICCOLO_SANITIZE)
  add_test(NAME "install:a user's project"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/install_test.py ${PROJECT_BINARY_DIR}
      -G ${CMAKE_GENERATOR} -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER})
  set_tests_properties("install:a user's project" PROPERTIES LABELS install TIMEOUT 600 COST 30 RESOURCE_LOCK port_7000)
  piccolo_command_test("install:link lines without CMake"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/link_lines_test.py ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR}
      ${CMAKE_CXX_COMPILER} EXIT_CODE 0 OUTPUT "\nOK")
else()
  piccolo_left_out("install" ${needs_plain_build})
endif()
