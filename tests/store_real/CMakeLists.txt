find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)

# Real processes on real kernels: this needs root, network namespaces, /dev/fuse, loop devices and mkfs.ext4.
if(TARGET storage_live)
  # Its CMake package has different names in Debian 12 and 13.
  find_library(hiredis_library hiredis REQUIRED)
  mark_as_advanced(hiredis_library)
  add_executable(store_real cluster.cpp faults.cpp main.cpp power_cuts.cpp redis_clients.cpp redis_load.cpp switch.cpp)
  target_include_directories(store_real PRIVATE ${PROJECT_SOURCE_DIR}/nodes/store/world/src)
  target_link_libraries(store_real PRIVATE
    piccolo_options piccolo::node_world piccolo::consensus_world piccolo::net_real piccolo_netns storage_live fmt::fmt ${hiredis_library})
  piccolo_in_pieces(store_real)
  target_compile_options(store_real PRIVATE -O0)
  set(command $<TARGET_FILE:store_real>)
else()
  set(command sh -c "echo 'skipped: libfuse3-dev was not found when this was built' && exit 4")
endif()
add_test(NAME "store_real:faults" COMMAND ${command} faults $<TARGET_FILE:piccolo>)
add_test(NAME "store_real:power cuts" COMMAND ${command} power-cuts $<TARGET_FILE:piccolo>)
add_test(NAME "store_real:demonstration"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/demonstration $<TARGET_FILE:piccolo> $<TARGET_FILE:piccolo_no_sync> ${command})
set_tests_properties("store_real:faults" "store_real:power cuts" "store_real:demonstration" PROPERTIES
  LABELS store TIMEOUT 300 COST 12 SKIP_RETURN_CODE 4)

# The program `piccolo` with one changed line: its store acknowledges writes that are not on the disk.
set(log ${PROJECT_SOURCE_DIR}/core/src/record_log.cpp)
set(changed_log ${CMAKE_CURRENT_BINARY_DIR}/record_log.cpp)
add_custom_command(OUTPUT ${changed_log}
  COMMAND patch --quiet --output=${changed_log} ${log} ${CMAKE_CURRENT_SOURCE_DIR}/no_sync.patch
  DEPENDS ${log} no_sync.patch VERBATIM)
get_target_property(sources piccolo_core SOURCES)
list(REMOVE_ITEM sources ${log})
add_library(core_no_sync OBJECT ${sources} ${changed_log})
target_include_directories(core_no_sync PRIVATE ${PROJECT_SOURCE_DIR}/core/src ${PROJECT_SOURCE_DIR}/core/include)
target_link_libraries(core_no_sync PRIVATE piccolo_options piccolo_xxhash fmt::fmt)
target_compile_features(core_no_sync PRIVATE cxx_std_23)
target_compile_options(core_no_sync PRIVATE -O0 -g1 $<TARGET_PROPERTY:piccolo_core,COMPILE_OPTIONS>)
set_target_properties(core_no_sync PROPERTIES UNITY_BUILD ${PICCOLO_UNITY} UNITY_BUILD_BATCH_SIZE 64)
add_executable(piccolo_no_sync $<TARGET_OBJECTS:piccolo> $<TARGET_OBJECTS:core_no_sync>)
target_link_libraries(piccolo_no_sync PRIVATE $<TARGET_PROPERTY:piccolo,LINK_LIBRARIES>)
