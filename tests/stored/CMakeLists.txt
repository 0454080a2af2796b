# What a release has stored opens in every later one. Each directory has the samples of one release, and the commands that read them.

function(stored_test name script)
  add_test(NAME "stored:${name}" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties("stored:${name}" PROPERTIES LABELS stored TIMEOUT ${default_timeout})
endfunction()

# A test of real members. Their ports are part of the samples, so only one such test runs at a time.
function(stored_members_test name)
  stored_test("${name}" ${ARGN})
  set_tests_properties("stored:${name}" PROPERTIES RESOURCE_LOCK ports_of_samples COST 30)
endfunction()

# stored_program(name library...) builds stored_NAME from NAME.cpp.
function(stored_program name)
  add_executable(stored_${name} ${name}.cpp)
  target_link_libraries(stored_${name} PRIVATE piccolo_options fast_linker ${ARGN})
  piccolo_do_not_optimise(stored_${name})
endfunction()

stored_test("each format has a sample" formats_test.py)
if(PICCOLO_SANITIZE)
  piccolo_left_out("stored:releases" ${needs_plain_build})
  return()
endif()

stored_test("the cache of built releases" ../upgrade/build_release_test.py)

stored_program(files piccolo::net_real)
stored_program(world piccolo::sim)
set(programs piccolo=$<TARGET_FILE:piccolo> files=$<TARGET_FILE:stored_files> world=$<TARGET_FILE:stored_world>)
set(versions 0.1.0)
if(TARGET piccolo-run)
  list(APPEND programs piccolo-run=$<TARGET_FILE:piccolo-run>)
  file(GLOB versions RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */commands.txt)
  list(TRANSFORM versions REPLACE "/.*" "")
endif()
if(NOT TARGET piccolo-run)
  piccolo_left_out("stored:the files of releases after 0.1.0" ${needs_x86})
endif()
foreach(version IN LISTS versions)
  stored_test("the files of ${version}" release_test.py ${version} ${programs})
endforeach()

stored_program(rpc_node piccolo::rpc piccolo::tls piccolo::net_real)
piccolo_command_test("stored:a record in RPC's encoding" COMMAND stored_rpc_node record EXIT_CODE 0 OUTPUT "^$")
stored_test("the bytes of RPC version 1" rpc_test.py $<TARGET_FILE:stored_rpc_node>)
stored_test("the bytes of RPC streams, metrics and SIGHUP" rpc_streams_test.py $<TARGET_FILE:stored_rpc_node>)
stored_test("the bytes of RPC identities, and readiness" rpc_identities_test.py $<TARGET_FILE:stored_rpc_node>)

stored_program(ledger piccolo::replication piccolo::net_real)
stored_members_test("a replicated state machine of 0.6.0" replication_test.py $<TARGET_FILE:stored_ledger> $<TARGET_FILE:piccolo>)

file(GLOB archives RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */samples/store*.tar.?z)
if(NOT archives)
  message(FATAL_ERROR "tests/stored has no samples of the store")
endif()
foreach(archive IN LISTS archives)
  string(REGEX REPLACE "/samples/(.*)[.]tar.*" "/\\1" name ${archive})
  foreach(part IN ITEMS directories backups)
    stored_members_test("the ${part} of ${name}" store_test.py $<TARGET_FILE:piccolo> ${CMAKE_CURRENT_SOURCE_DIR}/${archive}
      StoreTest.test_${part})
  endforeach()
endforeach()
stored_members_test("the standing in the votes of 0.7.0" standing_test.py $<TARGET_FILE:piccolo>)
