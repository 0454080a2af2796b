piccolo_test(store_tests
  SOURCES
    collections_test.cpp
    command_parts_test.cpp
    connection_test.cpp
    entry_work_test.cpp
    exact_numbers_test.cpp
    indexed_test.cpp
    keyspace_test.cpp
    keyspace_versions_test.cpp
    resp_test.cpp
    script_effects_test.cpp
    script_test.cpp
    transaction_test.cpp
    waiting_commands_test.cpp
  LIBRARIES piccolo::store
  PIECES
    PIECE waiting_commands_test.cpp)
target_include_directories(store_tests PRIVATE ${PROJECT_SOURCE_DIR}/nodes/store/server/src ../unit)

add_executable(store_bare_server bare_server.cpp)
target_link_libraries(store_bare_server PRIVATE piccolo_options piccolo::store piccolo::net_real)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME "store:redis" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/redis_test.py)
set_tests_properties("store:redis" PROPERTIES
  LABELS store TIMEOUT 300 ENVIRONMENT "SERVER=$<TARGET_FILE:store_bare_server>")
add_test(NAME "store:differential" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/differential_test.py)
set_tests_properties("store:differential" PROPERTIES
  LABELS store TIMEOUT 300 ENVIRONMENT "SERVER=$<TARGET_FILE:store_bare_server>")
add_test(NAME "store:scripts" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/scripts_test.py)
set_tests_properties("store:scripts" PROPERTIES
  LABELS store TIMEOUT 300 ENVIRONMENT "SERVER=$<TARGET_FILE:store_bare_server>")
add_test(NAME "store:sessions" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/sessions_test.py)
set_tests_properties("store:sessions" PROPERTIES
  LABELS store TIMEOUT 300 ENVIRONMENT "SERVER=$<TARGET_FILE:store_bare_server>")
