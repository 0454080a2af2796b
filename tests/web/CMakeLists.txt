piccolo_test(web_tests SOURCES secure_web_test.cpp LIBRARIES service_support piccolo::asio piccolo::sim)
set_target_properties(web_tests PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)  # the bridge comes first
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")  # Debian's Beast uses `std::aligned_storage`, which C++23 deprecates
  target_compile_options(web_tests PRIVATE -Wno-deprecated-declarations)
endif()
