find_package(Python3 REQUIRED COMPONENTS Interpreter)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)

foreach(name help old_names generate story replay choices when sweep fault_kinds listed_faults output errors input_files paste signals demo store member loading_member failover long_requests operation backup tls copy_example guidance)
  add_test(NAME cli_${name}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:piccolo>)
  set_tests_properties(cli_${name} PROPERTIES LABELS cli TIMEOUT 600 COST 30)
endforeach()
set_tests_properties(cli_errors PROPERTIES COST 150)  # starts hundreds of processes

if(TARGET piccolo-run)
  foreach(name examples output_paths)
    add_test(NAME cli_${name}
      COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:piccolo>)
    set_tests_properties(cli_${name} PROPERTIES LABELS cli TIMEOUT 600 ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/run)
  endforeach()
  add_test(NAME "docs:the command reference is current"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/commands_page.py $<TARGET_FILE:piccolo>)
  set_tests_properties("docs:the command reference is current" PROPERTIES LABELS cli TIMEOUT ${default_timeout})
else()
  piccolo_left_out("cli_examples, cli_output_paths and the command reference" ${needs_x86})
endif()

piccolo_test(cli_tests
  SOURCES memory_limit_test.cpp merge_test.cpp parameter_names_test.cpp report_test.cpp seed_flags_test.cpp shell_word_test.cpp
    ${PROJECT_SOURCE_DIR}/cli/src/settings/memory_limit.cpp
  LIBRARIES piccolo::node piccolo::sim fmt::fmt nlohmann_json::nlohmann_json)
target_include_directories(cli_tests PRIVATE ${PROJECT_SOURCE_DIR}/cli/src)
