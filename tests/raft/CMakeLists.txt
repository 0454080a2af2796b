# Separate, because tests/raft/planted links it with damaged versions of the core.
add_library(raft_cluster STATIC
  describe.cpp explorer.cpp machine.cpp random_cluster.cpp starts.cpp state_text.cpp truth.cpp)
target_link_libraries(raft_cluster PUBLIC piccolo::raft PRIVATE piccolo_options)
target_include_directories(raft_cluster PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
piccolo_in_pieces(raft_cluster)

add_executable(raft_explore raft_explore.cpp)
target_link_libraries(raft_explore PRIVATE piccolo_options raft_cluster fmt::fmt)

piccolo_test(raft_tests
  SOURCES catch_up_test.cpp election_test.cpp explore_test.cpp random_test.cpp read_test.cpp
  LIBRARIES raft_cluster
  COST 20)
