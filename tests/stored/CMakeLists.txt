# The promises of docs/changelog.md. Each directory that is named after a commit has programs, command lines and files of it.

function(compat_test name script)
  add_test(NAME "compat:${name}" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties("compat:${name}" PROPERTIES LABELS compat TIMEOUT ${default_timeout})
endfunction()

function(compat_program target source)
  add_executable(${target} ${source})
  target_link_libraries(${target} PRIVATE compat_options ${ARGN})
  piccolo_reuse_from(${target} compat_header)
endfunction()

# A test of real members. Their ports are part of the samples, so only one such test runs at a time.
function(compat_members_test name)
  compat_test("${name}" ${ARGN})
  set_tests_properties("compat:${name}" PROPERTIES RESOURCE_LOCK ports_of_samples COST 30)
endfunction()

# compat_release(commit program...) builds COMMIT/PROGRAM.cpp, and tests the command lines and samples of the commit.
function(compat_release commit)
  file(STRINGS ${commit}/headers.txt headers)
  list(TRANSFORM headers REPLACE "(.+)" "#include \"\\1\"\n")
  string(JOIN "" includes ${headers})
  file(CONFIGURE OUTPUT ${commit}/all_headers.hpp CONTENT "${includes}")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${commit}/headers.txt)
  set(programs piccolo=$<TARGET_FILE:piccolo> piccolo_lint=${PROJECT_SOURCE_DIR}/lint/piccolo_lint.py)
  if(TARGET piccolo-run)
    list(APPEND programs piccolo-run=$<TARGET_FILE:piccolo-run>)
  endif()
  foreach(name IN LISTS ARGN)
    compat_program(compat_${commit}_${name} ${commit}/${name}.cpp ${libraries})
    target_include_directories(compat_${commit}_${name} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${commit})
    list(APPEND programs ${name}=$<TARGET_FILE:compat_${commit}_${name}>)
  endforeach()
  compat_test("programs, command lines and files of ${commit}" release_test.py ${commit} ${programs})
endfunction()

compat_test("each format has a sample" formats_test.py)
if(PICCOLO_SANITIZE)
  piccolo_left_out("compat:releases" ${needs_plain_build})
  return()
endif()

# Debian's Python, because only that has Debian's bindings of libclang.
piccolo_command_test("compat:released headers have the same names"
  COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/names_test.py EXIT_CODE 0 OUTPUT "\nOK")

compat_test("each installed header has a tier" headers_test.py)
compat_test("the verdicts of the corpus" ../corpus/run_test.py)
compat_test("the verdicts on the tests of releases" ../corpus/release_tests_test.py)
compat_test("the cache of built releases" ../upgrade/build_release_test.py)

# Only a header that each program includes anyway is precompiled. Any other would give a program names that it does not expect.
add_library(compat_options INTERFACE)
target_link_libraries(compat_options INTERFACE piccolo_options piccolo::core)
target_compile_options(compat_options INTERFACE -O0 -Wno-deprecated-declarations)
file(CONFIGURE OUTPUT empty.cpp CONTENT "")
add_library(compat_header OBJECT ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
target_link_libraries(compat_header PRIVATE compat_options)
target_precompile_headers(compat_header PRIVATE <piccolo/core/env.hpp>)

compat_program(compat_world_faults world_faults.cpp piccolo::compat)
piccolo_command_test("compat:fault functions of World" COMMAND compat_world_faults EXIT_CODE 0 OUTPUT "checks passed, 0 failed")

set(libraries piccolo::compat_sim piccolo::config piccolo::net_real)
compat_release(61efcb3 world)
if(TARGET piccolo_posix)
  set(libraries piccolo::sim piccolo::posix piccolo::config piccolo::net_real)
  compat_release(b283275 embed files node world)

  # The installed piccolo::sim also links these (compat/attach.cmake).
  set(libraries piccolo::compat_sim piccolo::program_file)
  compat_release(70d03fb api own_programs)
  target_link_libraries(compat_70d03fb_api PRIVATE piccolo::posix piccolo::net_real piccolo::node_world)

  compat_release(bbf188f)
  compat_test("a project of bbf188f with the installed package" installed_test.py bbf188f ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR}
    -GNinja -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} "-DCMAKE_PREFIX_PATH=${CMAKE_PREFIX_PATH}")

  set(libraries piccolo::rpc piccolo::tls piccolo::sim piccolo::net_real)
  compat_release(e511854 service)
  compat_test("the bytes of RPC version 1" rpc_test.py $<TARGET_FILE:compat_e511854_service>)

  list(APPEND libraries piccolo::node)
  compat_release(1082bb4c cluster)
  compat_test("the bytes of RPC streams, metrics and SIGHUP" rpc_streams_test.py $<TARGET_FILE:compat_1082bb4c_cluster>)

  compat_release(a9fb6d2e)
  compat_program(compat_a9fb6d2e_options a9fb6d2e/options.cpp piccolo::config)
  compat_program(compat_a9fb6d2e_bridge a9fb6d2e/bridge.cpp piccolo::asio piccolo::net_real)
  set_target_properties(compat_a9fb6d2e_bridge PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)  # the bridge comes first
  foreach(name IN ITEMS options bridge)
    piccolo_command_test("compat:the program ${name} of a9fb6d2e" COMMAND compat_a9fb6d2e_${name} EXIT_CODE 0 OUTPUT "^")
  endforeach()
  compat_test("the verdicts of a9fb6d2e on JUnit files and lost nodes" list_test.py a9fb6d2e verdicts.txt
    piccolo=$<TARGET_FILE:piccolo> piccolo-run=$<TARGET_FILE:piccolo-run>)
  compat_program(compat_a9fb6d2e_service a9fb6d2e/service.cpp piccolo::rpc piccolo::tls piccolo::sim piccolo::net_real)
  compat_program(compat_a9fb6d2e_functions a9fb6d2e/functions.cpp piccolo::programs)
  compat_program(compat_a9fb6d2e_replicated a9fb6d2e/replicated.cpp piccolo::replication_world)
  compat_program(compat_a9fb6d2e_ledger a9fb6d2e/ledger.cpp piccolo::replication piccolo::net_real)
  compat_test("the worlds of a9fb6d2e" list_test.py a9fb6d2e worlds.txt service=$<TARGET_FILE:compat_a9fb6d2e_service>
    functions=$<TARGET_FILE:compat_a9fb6d2e_functions> replicated=$<TARGET_FILE:compat_a9fb6d2e_replicated>)
  compat_test("the bytes of RPC identities, and readiness" rpc_identities_test.py $<TARGET_FILE:compat_a9fb6d2e_service>)
  compat_members_test("a replicated state machine of a9fb6d2e" replication_test.py $<TARGET_FILE:compat_a9fb6d2e_ledger>
    $<TARGET_FILE:piccolo>)

  foreach(commit IN ITEMS 70d03fb bbf188f e511854)
    compat_test("flags and check lines of ${commit}" run_test.py ${commit} piccolo=$<TARGET_FILE:piccolo>
      piccolo-run=$<TARGET_FILE:piccolo-run>)
  endforeach()
else()
  piccolo_left_out("compat:releases after 61efcb3" ${needs_x86})
endif()

file(GLOB archives RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */samples/store.tar.?z)
if(NOT archives)
  message(FATAL_ERROR "tests/compat has no samples of the store")
endif()
foreach(archive IN LISTS archives)
  string(REGEX MATCH "^[^/]+" release ${archive})
  foreach(part IN ITEMS directories backups)
    compat_members_test("the store's ${part} of ${release}" store_test.py $<TARGET_FILE:piccolo>
      ${CMAKE_CURRENT_SOURCE_DIR}/${archive} StoreTest.test_${part})
  endforeach()
endforeach()

compat_test("a project links the same targets" project_test.py ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR}
  -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} "-DCMAKE_PREFIX_PATH=${CMAKE_PREFIX_PATH}")
