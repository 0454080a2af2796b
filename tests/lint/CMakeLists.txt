find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME lint_self_test COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/lint.py --self-test)
add_test(NAME "lint:fields" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/fields_test.py)
set_tests_properties(lint_self_test "lint:fields" PROPERTIES LABELS lint)

add_test(NAME "lint:a user's project"
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/project_test.py
    -G ${CMAKE_GENERATOR} -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} -DCMAKE_PREFIX_PATH=${CMAKE_PREFIX_PATH})
set_tests_properties("lint:a user's project" PROPERTIES LABELS lint TIMEOUT 600 COST 30)

# g++ 12 would miscompile this, so the header makes it an error there. Other compilers accept it.
set(compile ${CMAKE_CXX_COMPILER} -std=c++23 -fsyntax-only -I${PROJECT_SOURCE_DIR}/core/include
  ${CMAKE_CURRENT_SOURCE_DIR}/aggregate_parameter.cpp)
add_test(NAME "lint:a coroutine takes a type with a constructor" COMMAND ${compile} -DWITH_CONSTRUCTOR)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
  piccolo_command_test("lint:a coroutine takes an aggregate" COMMAND ${compile}
    EXIT_CODE 1 OUTPUT "give the type of this coroutine's parameter a constructor")
else()
  add_test(NAME "lint:a coroutine takes an aggregate" COMMAND ${compile})
endif()
set_tests_properties("lint:a coroutine takes a type with a constructor" "lint:a coroutine takes an aggregate"
  PROPERTIES LABELS unit)
