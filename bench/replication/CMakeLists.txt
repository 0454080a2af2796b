add_executable(replication_table EXCLUDE_FROM_ALL table.cpp)
target_link_libraries(replication_table PRIVATE piccolo_options piccolo::replication piccolo::net_real)

find_package(PkgConfig)
if(PkgConfig_FOUND)
  pkg_check_modules(RAFT IMPORTED_TARGET raft>=0.15 raft<0.16 libuv)
endif()
if(RAFT_FOUND)  # Debian 13 does not have it
  add_executable(replication_libraft EXCLUDE_FROM_ALL libraft.cpp)
  target_link_libraries(replication_libraft PRIVATE piccolo_options fmt::fmt PkgConfig::RAFT)
endif()
