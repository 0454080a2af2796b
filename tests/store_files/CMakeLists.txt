piccolo_test(store_files_tests SOURCES log_end_test.cpp server_files_test.cpp
  LIBRARIES piccolo::core piccolo::net_real piccolo::net_sim piccolo::store)
target_include_directories(store_files_tests PRIVATE ../storage)

add_executable(store_files main.cpp ledger.cpp)
piccolo_in_pieces(store_files)
target_link_libraries(store_files PRIVATE piccolo_options piccolo::sim piccolo::store)
set(seeds 1000)
if(PICCOLO_SANITIZE)
  set(seeds 100)
endif()
piccolo_command_test("store_files:crashes and failing disks"
  COMMAND store_files sim --seeds 1..${seeds} --shard none --check all --strict
  EXIT_CODE 0 OUTPUT "all [0-9,]+ seeds passed")
