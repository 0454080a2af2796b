piccolo_test(store_fuzz_tests
  SOURCES file_target.cpp parsers_test.cpp targets.cpp
  LIBRARIES piccolo::store piccolo::net_sim)
target_include_directories(store_fuzz_tests PRIVATE ${PROJECT_SOURCE_DIR}/nodes/store/server/src ${PROJECT_SOURCE_DIR}/service/consensus/src)

piccolo_fuzzer(store SOURCES file_target.cpp store_fuzzer.cpp targets.cpp LIBRARIES piccolo::store piccolo::net_sim
  INCLUDES nodes/store/server/src service/consensus/src)
