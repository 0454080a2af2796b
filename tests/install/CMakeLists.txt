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

  # What a build without the optional libraries has in their place.
  piccolo_add_cli(piccolo_without_store liblua5.1-0-dev libzydis-dev)
  set_target_properties(piccolo_without_store PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
  target_compile_options(piccolo_without_store PRIVATE -O0)
  file(GLOB fallbacks ${PROJECT_SOURCE_DIR}/support/*/fallback/*.cpp ${PROJECT_SOURCE_DIR}/sim/fallback/*.cpp
    ${PROJECT_SOURCE_DIR}/programs/fallback/*.cpp)
  add_library(fallbacks OBJECT ${fallbacks})
  target_include_directories(fallbacks PRIVATE ${PROJECT_SOURCE_DIR}/programs/src)
  target_link_libraries(fallbacks PRIVATE piccolo_options piccolo::core)
  piccolo_command_test("install:missing libraries"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/missing_libraries_test.py $<TARGET_FILE:piccolo_without_store>
    EXIT_CODE 0 OUTPUT "\nOK")
else()
  piccolo_left_out("install" ${needs_plain_build})
endif()
