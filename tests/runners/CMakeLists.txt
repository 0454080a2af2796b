# Test programs as users write them. Many of their tests fail on purpose; the scripts run them.
find_package(GTest CONFIG REQUIRED)
add_compile_options(-O0)

add_library(runner_world OBJECT world.cpp)
target_link_libraries(runner_world PUBLIC piccolo_options piccolo::sim)
add_executable(plain_runner plain_main.cpp)
target_link_libraries(plain_runner PRIVATE runner_world)

# Builds NAME_runner from the source and two tests from `shrink --emit-test`: one for the world of the test that `filter`
# selects, and one for that of a program with `sim::run`.
function(runner name source filter)
  add_library(${name}_cases OBJECT ${source})
  target_link_libraries(${name}_cases PUBLIC runner_world ${ARGN})
  set(emitted ${CMAKE_CURRENT_BINARY_DIR}/${name}_emitted)
  set(shrink shrink 1 --fault "1s kill server, restart in 1s" --jobs 1)
  add_custom_command(OUTPUT ${emitted}_from_test.cpp ${emitted}_from_program.cpp
    COMMAND ${name}_emitter ${filter} --piccolo-check 1 ${shrink} --emit-test -o ${emitted}_from_test.cpp
    COMMAND plain_runner ${shrink} --emit-test ${name} -o ${emitted}_from_program.cpp
    DEPENDS ${name}_emitter plain_runner VERBATIM)
  add_executable(${name}_emitter)
  add_executable(${name}_runner ${emitted}_from_test.cpp ${emitted}_from_program.cpp)
  foreach(program IN ITEMS ${name}_runner ${name}_emitter)
    target_link_libraries(${program} PRIVATE ${name}_cases runner_world ${ARGN})
  endforeach()
endfunction()
runner(gtest google_cases.cpp --gtest_filter=Counter.Expect GTest::gmock GTest::gtest_main)
runner(catch2 catch_cases.cpp check Catch2::Catch2 piccolo_test_main)
target_include_directories(catch2_cases PRIVATE ..)

function(runner_test script class)
  add_test(NAME runners:${class}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.py $<TARGET_FILE_DIR:plain_runner> ${class})
  set_tests_properties(runners:${class} PROPERTIES LABELS runners TIMEOUT ${default_timeout})
endfunction()
runner_test(check GoogleTest)
runner_test(check Catch2)
runner_test(check PlainMain)
if(NOT PICCOLO_SANITIZE)
  runner_test(check Debugger)
  runner_test(cmake AddTest)
  runner_test(recipes Recipes)
  if(TARGET piccolo-run)
    runner_test(cmake ExistingPrograms)
  endif()
endif()
