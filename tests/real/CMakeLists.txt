piccolo_test(test_real
  SOURCES
    allocation_test.cpp
    allocations.cpp
    datagram_test.cpp
    forget_test.cpp
    hanging_names.cpp
    last_word_test.cpp
    listener_test.cpp
    memory_test.cpp
    name_formats_test.cpp
    network_test.cpp
    own_asio_test.cpp
    resolver_test.cpp
    share_test.cpp
    stream_test.cpp
    support.cpp
    world_test.cpp
  LIBRARIES piccolo::node piccolo::net_real
  PIECES
    PIECE allocations.cpp
    PIECE own_asio_test.cpp
    PIECE forget_test.cpp resolver_test.cpp share_test.cpp stream_test.cpp)
target_include_directories(test_real SYSTEM PRIVATE ${piccolo_boost_directory})
target_compile_definitions(test_real PRIVATE PICCOLO_SANITIZE="${PICCOLO_SANITIZE}")
if(PICCOLO_SANITIZE)
  target_compile_definitions(test_real PRIVATE PICCOLO_SANITIZED)
endif()
