piccolo_test(config_tests
  SOURCES find_name_test.cpp quantities_test.cpp suggest_test.cpp text_input_test.cpp toml_test.cpp
  LIBRARIES piccolo::config)
