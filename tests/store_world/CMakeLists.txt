find_package(fmt REQUIRED)
piccolo_test(store_world_tests
  SOURCES
    broken_stores.cpp
    checks_test.cpp
    client_limits_test.cpp
    coordination_checks_test.cpp
    damage_test.cpp
    data_versions_test.cpp
    digests_test.cpp
    discovery_test.cpp
    failover_test.cpp
    founding_test.cpp
    full_disks_test.cpp
    large_data_test.cpp
    lost_replies_test.cpp
    member_changes_test.cpp
    monitoring_test.cpp
    moved_members_test.cpp
    scripted_client.cpp
    scripted_store.cpp
    survivor_test.cpp
    scripts_test.cpp
    sessions_test.cpp
    snapshots_test.cpp
    stalls_test.cpp
    store_model_test.cpp
    store_time_test.cpp
    store_world_test.cpp
    subscribers_test.cpp
    tls_test.cpp
    transactions_test.cpp
    unknown_entries_test.cpp
    upgraded_store.cpp
  LIBRARIES piccolo::node_world piccolo::consensus_world fmt::fmt
  COST 10)
# For the internal headers of the world.
target_include_directories(store_world_tests PRIVATE ${PROJECT_SOURCE_DIR}/nodes/store/world/src)
