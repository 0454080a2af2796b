# Each case runs in three environments, as the tests "sim: ...", "real: ..." and "netns: ...". The cases in network_*_test.cpp
# need a network that can fail. The loopback cannot fail, so they have no "real: ...".
piccolo_test(conformance_tests
  SOURCES
    accept_test.cpp
    by_name_test.cpp
    cancel_test.cpp
    clock_test.cpp
    close_test.cpp
    connect_test.cpp
    datagram_peer_test.cpp
    datagram_talk.cpp
    datagram_test.cpp
    flow_test.cpp
    framing_test.cpp
    listen_test.cpp
    misuse_test.cpp
    network.cpp
    network_ack_test.cpp
    network_connect_test.cpp
    network_end_test.cpp
    network_firewall_test.cpp
    network_mtu_test.cpp
    network_port_test.cpp
    network_resolve_test.cpp
    network_stream_test.cpp
    relay_test.cpp
    reset_test.cpp
    resolve_test.cpp
    stall_detector.cpp
    storage_test.cpp
    talk.cpp
    worlds.cpp
  LIBRARIES piccolo::core piccolo::net_real piccolo::net_sim piccolo_netns
  WORLDS sim real netns
  COST 50
  OPTIMISED
  PIECES
    PIECE accept_test.cpp connect_test.cpp network.cpp network_ack_test.cpp network_end_test.cpp network_stream_test.cpp
    PIECE datagram_peer_test.cpp talk.cpp)
