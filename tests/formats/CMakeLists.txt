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
  LIBRARIES piccolo::config piccolo::node_world fmt::fmt nlohmann_json::nlohmann_json
  PIECES
    PIECE perfetto_test.cpp)
if(PICCOLO_SANITIZE AND TEST formats_pcapng)
  set_tests_properties(formats_pcapng PROPERTIES LABELS "formats;slow;long")
endif()
