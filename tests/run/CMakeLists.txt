# `piccolo-run` as its users see it, with programs that every Debian has.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

add_executable(debug_server debug_server.cpp)
add_executable(debug_server_without_pie debug_server.cpp)
target_link_options(debug_server_without_pie PRIVATE -no-pie)
add_executable(debug_world debug_world.cpp)
target_link_libraries(debug_world PRIVATE piccolo::sim)
add_executable(debug_world_with_server debug_world.cpp)
target_link_libraries(debug_world_with_server PRIVATE piccolo::sim piccolo::posix)
target_compile_definitions(debug_world_with_server PRIVATE PICCOLO_SERVER="$<TARGET_FILE:debug_server>")
add_executable(checks_world checks_world.cpp)
target_link_libraries(checks_world PRIVATE piccolo::programs)
add_executable(coverage_world coverage_world.cpp)
target_link_libraries(coverage_world PRIVATE piccolo::sim piccolo::posix)
target_compile_options(coverage_world PRIVATE --coverage)
target_link_options(coverage_world PRIVATE --coverage)
foreach(program checks_world coverage_world debug_server debug_server_without_pie debug_world debug_world_with_server)
  target_link_libraries(${program} PRIVATE piccolo_options)
  target_compile_options(${program} PRIVATE -O0 -g)
endforeach()

foreach(name file phases aim incidents verdicts checks failures command_line repro known out system_calls debug same_run crash_test init_cache campaign
    proof schedules processes start_order service_checks follow defaults inputs bundle regression recreate compose cache requests
    attempts controls date log_lines compose_setup secrets full_disk starts operations log_checks everyday no_tables promises families
    paced sweep evidence exits lost_hosts suites suite_reports rspec checks_campaigns processes_campaigns coverage)
  add_test(NAME "run:${name}"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:piccolo-run>)
  set_tests_properties("run:${name}" PROPERTIES LABELS cli TIMEOUT 600 COST 15
    ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cli;PICCOLO=$<TARGET_FILE:piccolo>;SUBJECT=$<TARGET_FILE:posix_subject>;PROGRAMS=$<TARGET_FILE_DIR:debug_server>;PICCOLO_SANITIZE=${PICCOLO_SANITIZE}")
endforeach()
set_tests_properties(run:debug PROPERTIES COST 45)
set_property(TEST run:coverage APPEND PROPERTY ENVIRONMENT "WORLD_COMPILER=${CMAKE_CXX_COMPILER_ID}"
  "WORLD_OBJECT=$<TARGET_OBJECTS:coverage_world>")

add_executable(checkpoint_subject checkpoint_subject.cpp)
target_link_libraries(checkpoint_subject PRIVATE piccolo_options)
piccolo_test(image_tests SOURCES disk_image_test.cpp checkpoint_test.cpp LIBRARIES piccolo::posix piccolo::sim)
target_compile_definitions(image_tests PRIVATE PICCOLO_CHECKPOINT_SUBJECT="$<TARGET_FILE:checkpoint_subject>")
add_dependencies(image_tests checkpoint_subject)

# These run inside simulations, where the sanitizer of the simulator already has the addresses that theirs would need.
foreach(program checkpoint_subject debug_server debug_server_without_pie)
  target_compile_options(${program} PRIVATE -fno-sanitize=all)
  target_link_options(${program} PRIVATE -fno-sanitize=all)
endforeach()

piccolo_test(run_tests SOURCES parsers_test.cpp check_lines_test.cpp simple_command_test.cpp panic_scanner_test.cpp junit_test.cpp
  report_texts_test.cpp rspec_report_test.cpp sweep_parts_test.cpp bundle_index_test.cpp compose_reader_test.cpp
  ../images/image_parsers_test.cpp ../images/any_image.cpp
  LIBRARIES piccolo::bundle piccolo::compose)
target_compile_definitions(run_tests PRIVATE PICCOLO_COMPOSE_SAMPLE="${CMAKE_CURRENT_SOURCE_DIR}/compose_corpus/shop"
  PICCOLO_JUNIT_SAMPLES="${CMAKE_CURRENT_SOURCE_DIR}/junit_samples")
target_include_directories(run_tests PRIVATE ${PROJECT_SOURCE_DIR}/programs/src ${PROJECT_SOURCE_DIR}/programs/file/src
  ${PROJECT_SOURCE_DIR}/programs/bundle/src ${PROJECT_SOURCE_DIR}/programs/posix/src ${PROJECT_SOURCE_DIR}/sim/src
  ${PROJECT_SOURCE_DIR}/programs/compose/src)

piccolo_fuzzer(lines SOURCES lines_fuzzer.cpp LIBRARIES piccolo::programs INCLUDES programs/src programs/posix/src)
piccolo_fuzzer(compose SOURCES compose_fuzzer.cpp LIBRARIES piccolo::compose)
