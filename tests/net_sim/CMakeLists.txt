piccolo_test(net_sim_tests
  SOURCES
    ../conformance/datagram_talk.cpp
    ../conformance/talk.cpp
    ../unit/death.cpp
    backlog_test.cpp
    bandwidth_test.cpp
    buggify_test.cpp
    byte_ring_test.cpp
    chance_test.cpp
    crash_test.cpp
    datagram_host_test.cpp
    datagram_lab.cpp
    datagram_test.cpp
    destructor_test.cpp
    determinism_test.cpp
    event_queue_test.cpp
    fault_test.cpp
    faults/address_test.cpp
    faults/clock_test.cpp
    faults/counting_test.cpp
    faults/every_kind_test.cpp
    faults/gateway_test.cpp
    faults/handle_test.cpp
    faults/link_test.cpp
    faults/partition_test.cpp
    faults/pause_test.cpp
    faults/resources_test.cpp
    faults/stale_handle_test.cpp
    faults/suspend_test.cpp
    flow_test.cpp
    handshake_test.cpp
    hang_up_test.cpp
    delayed_ack_test.cpp
    hystart_test.cpp
    keep_alive_test.cpp
    lab.cpp
    latency_test.cpp
    logging_test.cpp
    misuse_test.cpp
    port_test.cpp
    probe_test.cpp
    random_program.cpp
    random_operations_test.cpp
    range_set_test.cpp
    recovery_test.cpp
    retransmission_test.cpp
    reseed_test.cpp
    run_test.cpp
    segment_log_test.cpp
    slow_start_test.cpp
    stream_property_test.cpp
    trace_hash_test.cpp
    window_test.cpp
    world_test.cpp
  LIBRARIES piccolo::core piccolo::net_sim
  COST 20
  PIECES
    PIECE buggify_test.cpp destructor_test.cpp determinism_test.cpp faults/resources_test.cpp
      faults/stale_handle_test.cpp lab.cpp latency_test.cpp misuse_test.cpp retransmission_test.cpp
    PIECE faults/counting_test.cpp hystart_test.cpp
    PIECE faults/every_kind_test.cpp
    PIECE faults/partition_test.cpp reseed_test.cpp
    PIECE stream_property_test.cpp)
# For internal classes such as the ring buffer and the clock of a host.
target_include_directories(net_sim_tests PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/../../net_sim/src)
