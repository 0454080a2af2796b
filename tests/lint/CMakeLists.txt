find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME lint_self_test COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/lint.py --self-test)
add_test(NAME "lint:fields" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/fields_test.py)
add_test(NAME "lint:what g++ miscompiles"
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/miscompiled_test.py ${CMAKE_CXX_COMPILER} ${CMAKE_CXX_COMPILER_ID})
set_tests_properties(lint_self_test "lint:fields" "lint:what g++ miscompiles" PROPERTIES LABELS lint)

add_test(NAME "lint:a user's project"
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/project_test.py
    -G ${CMAKE_GENERATOR} -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} -DCMAKE_PREFIX_PATH=${CMAKE_PREFIX_PATH})
set_tests_properties("lint:a user's project" PROPERTIES LABELS lint TIMEOUT 600 COST 30)
