# `piccolo-run` as its users see it, with programs that every Debian has.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# A sanitizer makes existing programs too slow.
if(NOT PICCOLO_SANITIZE)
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
  foreach(program checks_world debug_server debug_server_without_pie debug_world debug_world_with_server)
    target_link_libraries(${program} PRIVATE piccolo_options)
    target_compile_options(${program} PRIVATE -O0 -g)
  endforeach()

  foreach(name file phases aim incidents verdicts checks failures command_line repro known out system_calls debug same_run crash_test init_cache campaign
      proof schedules processes start_order service_checks follow defaults inputs bundle regression recreate compose cache requests
      attempts controls date log_lines compose_setup secrets full_disk starts operations log_checks everyday)
    add_test(NAME "run:${name}"
      COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:piccolo-run>)
    set_tests_properties("run:${name}" PROPERTIES LABELS cli TIMEOUT 600 COST 15
      ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cli;PICCOLO=$<TARGET_FILE:piccolo>;SUBJECT=$<TARGET_FILE:posix_subject>;PROGRAMS=$<TARGET_FILE_DIR:debug_server>")
  endforeach()
  set_tests_properties(run:debug PROPERTIES COST 45)

  add_executable(checkpoint_subject checkpoint_subject.cpp)
  target_link_libraries(checkpoint_subject PRIVATE piccolo_options)
  piccolo_test(image_tests SOURCES disk_image_test.cpp checkpoint_test.cpp LIBRARIES piccolo::posix piccolo::sim)
  target_compile_definitions(image_tests PRIVATE PICCOLO_CHECKPOINT_SUBJECT="$<TARGET_FILE:checkpoint_subject>")
  add_dependencies(image_tests checkpoint_subject)
endif()

piccolo_test(run_tests SOURCES parsers_test.cpp check_lines_test.cpp simple_command_test.cpp panic_scanner_test.cpp
  bundle_index_test.cpp compose_reader_test.cpp ../images/image_parsers_test.cpp ../images/any_image.cpp
  LIBRARIES piccolo::bundle piccolo::compose)
target_compile_definitions(run_tests PRIVATE PICCOLO_COMPOSE_SAMPLE="${CMAKE_CURRENT_SOURCE_DIR}/compose_corpus/shop")
target_include_directories(run_tests PRIVATE ${PROJECT_SOURCE_DIR}/programs/src ${PROJECT_SOURCE_DIR}/programs/file/src
  ${PROJECT_SOURCE_DIR}/programs/bundle/src ${PROJECT_SOURCE_DIR}/posix/src ${PROJECT_SOURCE_DIR}/sim/src
  ${PROJECT_SOURCE_DIR}/programs/compose/src)

# ./dev fuzz
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT PICCOLO_SANITIZE)
  set(parsers posix/src/files/line_buffer posix/src/process/accounts posix/src/fs/credentials)
  list(TRANSFORM parsers REPLACE ".+" "${PROJECT_SOURCE_DIR}/\\0.cpp")
  # The table of checks refers to all their classes. `Checks` would also need the kernel.
  file(GLOB checks CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/programs/src/checks/*.cpp)
  list(FILTER checks EXCLUDE REGEX "checks\\.cpp$")
  add_executable(lines_fuzzer EXCLUDE_FROM_ALL lines_fuzzer.cpp ${parsers} ${checks})
  target_include_directories(lines_fuzzer PRIVATE ${PROJECT_SOURCE_DIR}/programs/src ${PROJECT_SOURCE_DIR}/posix/src)
  target_link_libraries(lines_fuzzer PRIVATE piccolo_options piccolo::sim nlohmann_json::nlohmann_json)

  set(compose ${PROJECT_SOURCE_DIR}/programs/compose)
  file(GLOB sources CONFIGURE_DEPENDS ${compose}/src/*.cpp)
  add_executable(compose_fuzzer EXCLUDE_FROM_ALL compose_fuzzer.cpp ${sources})
  target_include_directories(compose_fuzzer PRIVATE ${compose}/include ${PROJECT_SOURCE_DIR}/programs/file/src
    ${PROJECT_SOURCE_DIR}/sim/src)
  target_link_libraries(compose_fuzzer PRIVATE piccolo_options piccolo::program_file piccolo::os piccolo_libfyaml)

  foreach(fuzzer IN ITEMS lines_fuzzer compose_fuzzer)
    target_compile_options(${fuzzer} PRIVATE -O1 -g -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all)
    target_link_options(${fuzzer} PRIVATE -fsanitize=fuzzer,address,undefined)
  endforeach()
endif()
