# The checks that other tests rely on can fail.
piccolo_test(harness_tests SOURCES run_to_end_test.cpp LIBRARIES piccolo::core piccolo::net_sim)

# Cases that are wrong on purpose, so ctest must not run them by themselves.
add_executable(harness_samples samples.cpp)
target_include_directories(harness_samples PRIVATE ..)
target_link_libraries(harness_samples PRIVATE piccolo_options piccolo_test_main Catch2::Catch2)
target_compile_options(harness_samples PRIVATE -O0)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")  # Catch2 uses __COUNTER__; -Xclang puts the option after -Wpedantic
  target_compile_options(harness_samples PRIVATE "SHELL:-Xclang -Wno-c2y-extensions")
endif()

add_test(NAME "harness:scripts and exit codes"
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/harness_test.py)
set_tests_properties("harness:scripts and exit codes" PROPERTIES
  LABELS harness TIMEOUT 300 ENVIRONMENT "SAMPLES=$<TARGET_FILE:harness_samples>;CTEST=${CMAKE_CTEST_COMMAND}")

function(harness_test name script)
  add_test(NAME "harness:${name}" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script})
  set_tests_properties("harness:${name}" PROPERTIES LABELS harness TIMEOUT ${default_timeout})
endfunction()
harness_test("the help of dev is complete" dev_help_test.py)
harness_test("dev keeps a preset with another compiler" dev_configure_test.py)
harness_test("dev names a tool that is too old" toolchain_test.py)
harness_test("dev installs what CMake requires" dev_packages_test.py)
harness_test("the long tests continue, and end with a table" long_run_test.py)
harness_test("tests that are left out are listed" left_out_test.py)
harness_test("edited sources leave their units" edited_sources_test.py)
harness_test("CPU times are recorded and listed" costs_test.py)
