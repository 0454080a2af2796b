piccolo_test(store_links_tests
  SOURCES
    codec_test.cpp
    frame_test.cpp
    links_test.cpp
    members.cpp
    members_test.cpp
  LIBRARIES piccolo::store piccolo::sim
  COST 10)
# For internal headers of the consensus code.
target_include_directories(store_links_tests PRIVATE ${PROJECT_SOURCE_DIR}/service/consensus/src ../sim)
