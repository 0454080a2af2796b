piccolo_test(web_tests SOURCES secure_web_test.cpp LIBRARIES service_support piccolo::asio piccolo::sim)
set_target_properties(web_tests PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)  # the bridge comes first
