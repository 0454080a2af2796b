find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME "install:each installed header has a tier" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/headers_test.py)
set_tests_properties("install:each installed header has a tier" PROPERTIES LABELS install TIMEOUT ${default_timeout})

# A program must be sanitized if its libraries are, and nobody installs sanitized libraries.
if(NOT PICCOLO_SANITIZE)
  add_test(NAME "install:a user's project"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/install_test.py ${PROJECT_BINARY_DIR}
      -G ${CMAKE_GENERATOR} -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER})
  set_tests_properties("install:a user's project" PROPERTIES LABELS install TIMEOUT 600 COST 30 RESOURCE_LOCK port_7000)
  piccolo_command_test("install:link lines without CMake"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/link_lines_test.py ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR}
      ${CMAKE_CXX_COMPILER} EXIT_CODE 0 OUTPUT "\nOK")

  # Adds the fallbacks of these components to a program. The linker then takes them instead of the libraries' own objects.
  function(add_fallbacks target)
    foreach(name IN LISTS ARGN)
      set(directory ${PROJECT_SOURCE_DIR}/${piccolo_${name}_directory})
      file(GLOB sources ${directory}/fallback/*.cpp)
      add_library(${name}_fallback OBJECT ${sources})
      target_include_directories(${name}_fallback PRIVATE $<TARGET_PROPERTY:piccolo_${name},INCLUDE_DIRECTORIES>)
      piccolo_use_boost(${name}_fallback)  # as a system directory, because the lint borrows all others
      target_link_libraries(${name}_fallback PRIVATE piccolo_options piccolo::core)
      target_link_libraries(${target} PRIVATE ${name}_fallback piccolo::${name})
    endforeach()
    set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR} LINKER_LANGUAGE CXX)
  endfunction()
  add_executable(world_with_fallbacks $<TARGET_OBJECTS:crashing_world>)
  target_link_libraries(world_with_fallbacks PRIVATE piccolo::sim)
  add_fallbacks(world_with_fallbacks os)
  add_custom_target(build_without_store ALL DEPENDS piccolo_without_store)
  piccolo_command_test("install:a stack without elfutils" COMMAND world_with_fallbacks replay 3
    EXIT_CODE 1 OUTPUT "failed `crash`.*world_with_fallbacks[+]0x")
  if(TARGET piccolo-run)
    add_executable(run_with_fallbacks $<TARGET_OBJECTS:piccolo-run>)
    target_link_libraries(run_with_fallbacks PRIVATE fast_linker)
    add_fallbacks(run_with_fallbacks bundle compose image programs sim)
    piccolo_command_test("install:piccolo-run with fallbacks"
      COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/missing_libraries_test.py $<TARGET_FILE:run_with_fallbacks> Programs
      EXIT_CODE 0 OUTPUT "\nOK")
  else()
    piccolo_left_out("install:piccolo-run with fallbacks" ${needs_x86})
  endif()
  piccolo_command_test("install:missing libraries"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/missing_libraries_test.py $<TARGET_FILE:piccolo_without_store> Framework
    EXIT_CODE 0 OUTPUT "\nOK")
else()
  piccolo_left_out("install" ${needs_plain_build})
endif()
