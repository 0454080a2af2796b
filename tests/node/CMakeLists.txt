piccolo_test(node_tests
  SOURCES
    config_errors_test.cpp
    config_property_test.cpp
    config_test.cpp
    connection_table_test.cpp
    node_parts_test.cpp
  LIBRARIES piccolo::node piccolo::config
  COST 15)
# For internal headers of config.
target_include_directories(node_tests PRIVATE ${PROJECT_SOURCE_DIR}/support/config/src ../unit)
