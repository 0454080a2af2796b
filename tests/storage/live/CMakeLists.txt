# Compares the simulated disk with ext4 and XFS. This needs root, /dev/fuse, loop devices and mkfs.
find_path(fuse_headers fuse3/fuse_lowlevel.h)
find_library(fuse_library fuse3)
mark_as_advanced(fuse_headers fuse_library)
if(fuse_headers AND fuse_library)
  find_package(CLI11 REQUIRED)
  # Also for tests/store_real.
  add_library(storage_live STATIC crash_images.cpp mounting.cpp recording.cpp recording_disk.cpp)
  piccolo_in_pieces(storage_live)
  target_include_directories(storage_live PUBLIC . ${PROJECT_SOURCE_DIR}/net_real/src)
  target_link_libraries(storage_live PUBLIC storage_states piccolo::net_real piccolo::os PRIVATE piccolo_options ${fuse_library})
  add_executable(crash_states comparison.cpp main.cpp random_workload.cpp recorded_states.cpp)
  target_link_libraries(crash_states PRIVATE piccolo_options storage_live CLI11::CLI11 fmt::fmt)
  piccolo_in_pieces(crash_states)
  set(command crash_states)
else()
  set(command sh -c "echo 'skipped: libfuse3-dev was not found when this was built' && exit 4")
endif()

foreach(file_system ext4 xfs)
  set(name "storage:the simulated disk leaves every state that ${file_system} leaves")
  piccolo_command_test(${name} COMMAND ${command} ${file_system} --seconds 10
    EXIT_CODE 0 OUTPUT "${file_system}: [1-9][0-9]* workloads")
  set_tests_properties(${name} PROPERTIES LABELS storage COST 15 PROCESSORS 2)
endforeach()

# This disk loses synced data, and the comparison must report it.
set(name "storage:a disk that ignores flushes is reported")
piccolo_command_test(${name}
  COMMAND ${command} ext4 --ignore-flushes --workload overwrite-fdatasync --seconds 0 --power-losses 10000
  EXIT_CODE 1 OUTPUT "never leaves `f=12288:aaa` after the mark `synced`")
