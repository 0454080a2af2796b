find_package(Python3 REQUIRED COMPONENTS Interpreter)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)

add_executable(wires wires.cpp)
target_link_libraries(wires PRIVATE piccolo_options piccolo::sim)

add_test(NAME formats_pcapng
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/pcapng_test.py
    $<TARGET_FILE:piccolo> $<TARGET_FILE:wires>)
set_tests_properties(formats_pcapng PROPERTIES LABELS formats TIMEOUT 300 COST 80 SKIP_RETURN_CODE ${skip_code}
  ENVIRONMENT "PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../cli")

foreach(name diff files)
  add_test(NAME formats_${name}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:piccolo>)
  set_tests_properties(formats_${name} PROPERTIES LABELS formats TIMEOUT 300 COST 30
    ENVIRONMENT "PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../cli")
endforeach()

piccolo_test(formats_tests
  SOURCES json_lines_test.cpp jsonl_test.cpp mermaid_test.cpp message_texts_test.cpp perfetto_test.cpp trace_difference_test.cpp
    warnings_json_test.cpp
    traffic_http2_test.cpp traffic_mysql_test.cpp traffic_rpc_test.cpp traffic_test.cpp traffic_websocket_test.cpp
  LIBRARIES piccolo::config piccolo::node_world fmt::fmt nlohmann_json::nlohmann_json)
target_include_directories(formats_tests PRIVATE ${PROJECT_SOURCE_DIR}/sim/src ${PROJECT_SOURCE_DIR}/service/rpc/include)
# A program of its own, because the secrets that it adds stay for all later cases.
piccolo_test(secrets_tests SOURCES secrets_test.cpp LIBRARIES piccolo::sim)
target_include_directories(secrets_tests PRIVATE ${PROJECT_SOURCE_DIR}/sim/src)

piccolo_fuzzer(traffic SOURCES traffic_fuzzer.cpp LIBRARIES piccolo::sim INCLUDES service/rpc/include)
