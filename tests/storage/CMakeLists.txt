# Workloads, and the states that the simulated disk has after a power loss.
add_library(storage_states STATIC simulated_states.cpp workload.cpp)
piccolo_in_pieces(storage_states)
target_compile_definitions(storage_states PUBLIC PICCOLO_TEST_FILES="${CMAKE_CURRENT_SOURCE_DIR}")
target_include_directories(storage_states PUBLIC . PRIVATE ..)
target_link_libraries(storage_states PUBLIC piccolo::core PRIVATE piccolo::net_sim piccolo_options)

piccolo_test(storage_tests
  SOURCES
    atomic_file_crash_test.cpp
    atomic_file_test.cpp
    crash_states_test.cpp
    disk_fault_test.cpp
    file_system_test.cpp
    lost_racer_test.cpp
    power_loss_test.cpp
    real_storage_test.cpp
    record_log_crash_test.cpp
    record_log_damage_test.cpp
    record_log_progress_test.cpp
    record_log_test.cpp
  LIBRARIES piccolo::core piccolo::net_real piccolo::net_sim storage_states)

if(NOT PICCOLO_SANITIZE)  # these tests take a minute, most of it in the kernel
  add_subdirectory(live)
else()
  piccolo_left_out("storage:ext4 and XFS" ${needs_plain_build})
endif()
