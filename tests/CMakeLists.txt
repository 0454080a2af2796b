find_package(Catch2 REQUIRED)  # 2.13 or 3
find_package(rapidcheck REQUIRED)
string(REGEX MATCH "stdlib=libc[+][+]" uses_libcxx "${CMAKE_CXX_FLAGS}")
if(uses_libcxx)  # property.hpp skips the properties, but their generators still name its functions
  target_link_options(rapidcheck INTERFACE LINKER:--unresolved-symbols=ignore-in-object-files)
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
list(APPEND CMAKE_MODULE_PATH ${Catch2_DIR})
include(Catch)

# Tests may use the internal headers of sim and os.
include_directories(${PROJECT_SOURCE_DIR}/sim/src ${PROJECT_SOURCE_DIR}/support/os/include)

configure_file(own_cache.cmake.in own_cache.cmake @ONLY)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/own_cache.cmake
  ${CMAKE_CURRENT_SOURCE_DIR}/timed_tests.cmake)

# The main function of all test programs.
add_library(piccolo_test_main OBJECT main.cpp)
target_link_libraries(piccolo_test_main PRIVATE piccolo_options Catch2::Catch2)
target_compile_options(piccolo_test_main PRIVATE -O0)

# Most of the time to compile a test goes into its headers and into optimising it, and the speed of its own code does not matter.
# So tests share a precompiled header, and are not optimised; the libraries are. g++ does optimise the tests that are marked
# OPTIMISED, which exercise the coroutines of the public headers: users build them that way.
function(piccolo_test_settings name)
  add_library(${name}_options INTERFACE)
  target_include_directories(${name}_options INTERFACE . $<TARGET_PROPERTY:piccolo_net_sim,INTERFACE_INCLUDE_DIRECTORIES>)
  target_link_libraries(${name}_options INTERFACE piccolo_options fmt::fmt Catch2::Catch2 rapidcheck)
  target_compile_options(${name}_options INTERFACE ${ARGN})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    target_compile_options(${name}_options INTERFACE "SHELL:-Xclang -Wno-c2y-extensions")  # __COUNTER__; after -Wpedantic
  endif()
  # An exception in an assertion ends its case, instead of only that assertion.
  target_compile_definitions(${name}_options INTERFACE CATCH_CONFIG_FAST_COMPILE)
  file(CONFIGURE OUTPUT ${name}.cpp CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  target_link_libraries(${name} PRIVATE ${name}_options)
  target_precompile_headers(${name} PRIVATE [["precompiled.hpp"]])  # without a path, so that clones share it
endfunction()
piccolo_test_settings(plain_tests -O0)
if(PICCOLO_SANITIZE MATCHES undefined)  # these checks at each use of a pointer are slow to compile; the libraries have them
  target_compile_options(plain_tests_options INTERFACE -fno-sanitize=null,alignment)
endif()
piccolo_test_settings(optimised_tests -O1 -Wno-maybe-uninitialized)

# With the newest Catch2, or with libc++, campaigns in a test need the adapter.
file(CONFIGURE OUTPUT adapter.cpp CONTENT "#include \"catch.hpp\"\n#include <piccolo/sim/adapters/catch2.hpp>\n")
add_library(piccolo_test_adapter OBJECT ${CMAKE_CURRENT_BINARY_DIR}/adapter.cpp)
target_include_directories(piccolo_test_adapter PRIVATE ${PROJECT_SOURCE_DIR}/sim/include)
target_link_libraries(piccolo_test_adapter PRIVATE plain_tests_options)
piccolo_reuse_from(piccolo_test_adapter plain_tests)

# lld links a test program in a sixth of the time of GNU ld. The product and the programs under test keep the default linker.
add_library(fast_linker INTERFACE)
find_program(PICCOLO_LLD ld.lld)
mark_as_advanced(PICCOLO_LLD)
if(PICCOLO_LLD AND NOT CMAKE_CROSSCOMPILING)
  target_link_options(fast_linker INTERFACE -fuse-ld=lld)
endif()

# ctest reports a test as skipped if its program ends with this exit code.
set(skip_code 4)

set(default_timeout 300)  # seconds
if(PICCOLO_SANITIZE OR CMAKE_CROSSCOMPILING)
  set(default_timeout 1200)
endif()

# piccolo_command_test(name COMMAND program argument... EXIT_CODE number... OUTPUT regex)
# tests a program or an executable target. It must end with one of these codes, and its output must match the regular expression
# (check_command.py). The label of the test is the part of its name before the first colon.
function(piccolo_command_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "OUTPUT" "COMMAND;EXIT_CODE")
  if(arg_UNPARSED_ARGUMENTS OR NOT DEFINED arg_COMMAND OR NOT DEFINED arg_EXIT_CODE OR NOT DEFINED arg_OUTPUT)
    message(FATAL_ERROR "piccolo_command_test(${name}): give COMMAND, EXIT_CODE and one OUTPUT")
  endif()
  list(POP_FRONT arg_COMMAND program)
  if(TARGET ${program})
    set(program $<TARGET_FILE:${program}>)
  endif()
  list(TRANSFORM arg_EXIT_CODE PREPEND --exit-code=)
  add_test(NAME "${name}" COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/check_command.py
    ${arg_EXIT_CODE} "--output=${arg_OUTPUT}" -- ${program} ${arg_COMMAND})
  string(REGEX MATCH "^[^:]*" label "${name}")
  set_tests_properties("${name}" PROPERTIES LABELS ${label} TIMEOUT ${default_timeout} SKIP_RETURN_CODE ${skip_code})
endfunction()

# piccolo_left_out(name reason)
# stands in for tests that this configuration does not have, so that skips.py lists them. Each `if` around tests needs one.
function(piccolo_left_out name reason)
  add_test(NAME "${name}" COMMAND sh -c "echo \"skipped: $0\" && exit ${skip_code}" "${reason}")
  set_tests_properties("${name}" PROPERTIES SKIP_RETURN_CODE ${skip_code} LABELS left-out)
endfunction()

set(needs_x86 "it needs x86-64")
set(needs_examples "it needs PICCOLO_BUILD_EXAMPLES")
set(needs_plain_build "it needs a build without sanitizers")
set(needs_plain_x86 "it needs a build for x86-64 without sanitizers")

# piccolo_fuzzer(name SOURCES file... LIBRARIES target... [INCLUDES directory...])
# builds NAME_fuzzer for fuzz.sh, as a part of the target `fuzzers`. The directories are relative to the project. With the preset
# `asan`, a fuzzer only replays inputs; the preset `fuzz` adds the coverage that it needs to find new ones.
add_custom_target(fuzzers)
function(piccolo_fuzzer name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;LIBRARIES;INCLUDES")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    add_executable(${name}_fuzzer EXCLUDE_FROM_ALL ${arg_SOURCES})
    list(TRANSFORM arg_INCLUDES PREPEND ${PROJECT_SOURCE_DIR}/)
    target_include_directories(${name}_fuzzer PRIVATE ${arg_INCLUDES})
    target_link_libraries(${name}_fuzzer PRIVATE piccolo_options fast_linker ${arg_LIBRARIES})
    target_compile_options(${name}_fuzzer PRIVATE -O0 -fsanitize=fuzzer)
    target_link_options(${name}_fuzzer PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers ${name}_fuzzer)
  endif()
endfunction()

# piccolo_test(target SOURCES file... [LIBRARIES target...] [LABELS word] [WORLDS word...] [COST seconds] [OPTIMISED]
#              [PIECES PIECE file...])
# builds one executable from the tests of a folder. Each TEST_CASE becomes a ctest test, named "folder:name of the case".
# All tests have the label (default: the name of the folder).
# Under the sanitizers, all cases of a file are one test, "folder:file_test". With `WORLDS`, all cases whose names begin with
# the same world and a colon are one test instead, "folder:world". `COST` is the approximate run time of the longest of these
# tests: ctest starts the longest tests first, so that all cores are busy until the end. `PIECES` are as for piccolo_in_pieces.
function(piccolo_test target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "OPTIMISED" "LABELS;COST" "SOURCES;LIBRARIES;WORLDS;PIECES")
  if(arg_UNPARSED_ARGUMENTS OR NOT arg_SOURCES)
    message(FATAL_ERROR "piccolo_test(${target}): give SOURCES, then LIBRARIES and one LABELS word")
  endif()
  get_filename_component(folder ${CMAKE_CURRENT_SOURCE_DIR} NAME)
  if(NOT arg_LABELS)
    set(arg_LABELS ${folder})
  endif()
  add_executable(${target} ${arg_SOURCES})
  piccolo_in_pieces(${target} ${arg_PIECES})
  set(settings plain_tests)
  if(arg_OPTIMISED AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(settings optimised_tests)
  endif()
  target_link_libraries(${target} PRIVATE ${settings}_options ${arg_LIBRARIES} piccolo::os piccolo_test_main piccolo_test_adapter)
  piccolo_reuse_from(${target} ${settings})
  if(NOT folder MATCHES "^(campaign|guards|os)$")  # these test stack traces and replaced symbols, as users' programs have them
    target_link_libraries(${target} PRIVATE fast_linker)
  endif()
  set(properties LABELS ${arg_LABELS} TIMEOUT ${default_timeout} SKIP_RETURN_CODE ${skip_code})
  if(PICCOLO_SANITIZE)
    if(arg_COST)
      list(APPEND properties COST ${arg_COST})
    endif()
    piccolo_test_by_file(${target})
  else()
    catch_discover_tests(${target} TEST_PREFIX "${folder}:" PROPERTIES ${properties})
  endif()
endfunction()

# Part of piccolo_test. A sanitized program takes longer to start and end than most cases take to run, so many share one run.
macro(piccolo_test_by_file target)
  set(others)
  foreach(world IN LISTS arg_WORLDS)
    piccolo_test_of_cases(${target} "${folder}:${world}" "${world}: *")
    string(APPEND others "~\"${world}: *\"")
  endforeach()
  foreach(source IN LISTS arg_SOURCES)
    get_filename_component(file ${source} NAME_WE)
    if(source MATCHES "_test\\.cpp$|\\.inc$" AND NOT arg_WORLDS)
      # A tag also selects hidden cases, which must only run where their own script has prepared for them.
      piccolo_test_of_cases(${target} "${folder}:${file}" "[#${file}]~[.]")
      string(APPEND others "~[#${file}]")
    endif()
  endforeach()
  # Fails if the tests above miss a case. Only Catch2 3 reports an error if no case matches.
  piccolo_command_test("${folder}:no other cases in ${target}" COMMAND ${target} --filenames-as-tags "${others}"
    EXIT_CODE $<VERSION_GREATER_EQUAL:${Catch2_VERSION},3> OUTPUT "No tests ran")
  set_tests_properties("${folder}:no other cases in ${target}" PROPERTIES ${properties})
endmacro()

# Part of piccolo_test_by_file. Catch2 2 reports no error if no case matches.
macro(piccolo_test_of_cases target name cases)
  add_test(NAME "${name}" COMMAND ${target} --filenames-as-tags --durations yes "${cases}")
  set_tests_properties("${name}" PROPERTIES ${properties} FAIL_REGULAR_EXPRESSION "No tests ran")
endmacro()

set(folders netns unit config os node raft net_sim conformance service web storage sim scenario campaign determinism guards real)
if(TARGET piccolo_zoo)
  list(APPEND folders zoo shrink)
else()
  piccolo_left_out("zoo and shrink" ${needs_examples})
endif()
if(piccolo_is_complete)
  list(APPEND folders harness replication store store_files store_fuzz store_links store_world formats e2e cli page lint install compilers
    bench stored store_clients runners docs)
  if(TARGET piccolo_posix)
    list(APPEND folders kernel posix run images)
  else()
    piccolo_left_out("kernel, posix, run and images" ${needs_x86})
  endif()
  if(NOT PICCOLO_SANITIZE)
    list(APPEND folders store_real)
  else()
    piccolo_left_out("store_real" ${needs_plain_build})
  endif()
else()
  list(JOIN piccolo_missing_packages ", " missing)
  piccolo_left_out("all but the framework" "it needs ${missing}")
  set_property(TEST "all but the framework" APPEND PROPERTY LABELS component:store component:programs)
endif()
include(components.cmake)
piccolo_add_test_directories(${folders})
set_property(DIRECTORY PROPERTY LABELS component:examples)  # the tests below

# Helpers of the tests, which take longer to compile than to run.
foreach(target IN ITEMS piccolo_netns storage_states storage_live store_files store_bare_server wires page_intruder
    address_world crashing_world crash_states list_image raft_explore)
  if(TARGET ${target})
    piccolo_reuse_headers(${target})
    piccolo_optimise_less(${target} RELEASE -Og)
  endif()
endforeach()
# Programs that their directories compile with -O0.
foreach(target IN ITEMS wayward_worlds node_cluster blocking_node blocking_world store_real service_subject)
  if(TARGET ${target})
    piccolo_reuse_headers(${target} UNOPTIMISED)
  endif()
endforeach()
foreach(target IN ITEMS store_files store_bare_server wires page_intruder crash_states list_image store_real piccolo_no_sync
    kernel_compare kernel_reference node_cluster checks_world)
  if(TARGET ${target})
    target_link_libraries(${target} PRIVATE fast_linker)
  endif()
endforeach()

# The example of the README, simulated and on real sockets.
if(TARGET hello)
  piccolo_add_test(NAME "examples:hello in simulation" COMMAND hello SEEDS 100 OPTIONS --check all --strict
    PROPERTIES LABELS examples TIMEOUT ${default_timeout})
  add_test(NAME "examples:hello for real"
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/e2e/hello_test.py)
  set_tests_properties("examples:hello for real" PROPERTIES
    LABELS examples TIMEOUT 300 ENVIRONMENT "HELLO=$<TARGET_FILE:hello>" RESOURCE_LOCK port_7000)
else()
  piccolo_left_out("examples:hello" ${needs_examples})
endif()

# The example of docs/start/write-ahead-log.md.
if(TARGET tickets)
  foreach(world IN ITEMS journal journal2)
    piccolo_command_test("examples:tickets: ${world}" COMMAND tickets sim --world ${world} --seeds 1..1000 --shard none --check all
      EXIT_CODE 1 OUTPUT "failed `no ticket is given out twice`")
    set_tests_properties("examples:tickets: ${world}" PROPERTIES FAIL_REGULAR_EXPRESSION "failed `[^n]")
  endforeach()
  piccolo_command_test("examples:tickets: record-log"
    COMMAND tickets sim --world record-log --seeds 1..1000 --shard none --check all --strict
    EXIT_CODE 0 OUTPUT "all 1,000 seeds passed")
else()
  piccolo_left_out("examples:tickets" ${needs_examples})
endif()

if(TARGET piccolo-run AND NOT PICCOLO_SANITIZE)
  function(redis_test sync)
    piccolo_command_test("examples:redis: ${sync}" COMMAND piccolo-run --client ${PROJECT_SOURCE_DIR}/examples/redis/count.sh
      --node "db=redis-server --protected-mode no --appendonly yes --appendfsync ${sync}" --faults power-loss --seeds 1..20
      --shard none --check none ${ARGN})
  endfunction()
  redis_test(everysec --max-failures 3 EXIT_CODE 1 OUTPUT "failed `lost write`")
  # A power loss can leave zeros at the end of the file, and then Redis does not start.
  redis_test(always --keep-going EXIT_CODE 0 3 OUTPUT "all 20 seeds passed|[^0-9][1-6] of 20 seeds FAILED")

  function(sqlite_test pragma)
    piccolo_command_test("examples:sqlite: ${pragma}" COMMAND piccolo-run crash-test --max-states 1 --samples 200
      --setup "sqlite3 db 'PRAGMA ${pragma}' 'CREATE TABLE t (x)'"
      --check "${PROJECT_SOURCE_DIR}/examples/sqlite/check.sh"
      -- sqlite3 db "PRAGMA ${pragma}" "INSERT INTO t VALUES (1)" "SELECT 'committed'" ${ARGN})
  endfunction()
  sqlite_test(journal_mode=WAL EXIT_CODE 0 OUTPUT "passed: [0-9][0-9]+ distinct states")
  sqlite_test(synchronous=OFF EXIT_CODE 1 OUTPUT "[|] the database is damaged")

  set(gallery ${PROJECT_SOURCE_DIR}/examples/gallery)
  file(GLOB cases CONFIGURE_DEPENDS RELATIVE ${gallery} ${gallery}/*/repro.toml)
  foreach(case IN LISTS cases)
    get_filename_component(case ${case} DIRECTORY)
    piccolo_command_test("examples:gallery: ${case}"
      COMMAND ${Python3_EXECUTABLE} -B ${gallery}/run $<TARGET_FILE:piccolo-run> --replay ${case} EXIT_CODE 0 OUTPUT "still fails")
  endforeach()
else()
  piccolo_left_out("examples:redis, sqlite and gallery" ${needs_plain_x86})
endif()

if(TARGET theatre AND NOT PICCOLO_SANITIZE)
  piccolo_command_test("examples:threads" COMMAND piccolo-run --node "theatre=$<TARGET_FILE:theatre>"
    --client "/usr/bin/python3 ${PROJECT_SOURCE_DIR}/examples/threads/customers.py theatre" --seeds 1..20 --max-failures 2 --shard none
    EXIT_CODE 1 OUTPUT "aborted .SIGABRT. in Seats::sell")
else()
  piccolo_left_out("examples:threads" ${needs_plain_x86})
endif()

# Boost.Asio programs that know nothing of Piccolo. The mistakes of the first ones are found, and corrected in the others.
if(TARGET asio)
  set(repros ${PROJECT_SOURCE_DIR}/examples/asio/repros)
  piccolo_command_test("examples:asio: echo" COMMAND asio sim --world echo --faults no-descriptors --seeds 1..300 --max-failures 1 --shard none
    EXIT_CODE 1 OUTPUT "last error was EMFILE from `accept`")
  piccolo_command_test("examples:asio: server never waits" COMMAND asio replay ${repros}/server-never-waits.toml
    EXIT_CODE 1 OUTPUT "last error was EMFILE from `accept`")
  piccolo_command_test("examples:asio: client waits forever" COMMAND asio replay ${repros}/client-waits-forever.toml
    EXIT_CODE 3 OUTPUT "still fails `the client succeeds`")
  piccolo_command_test("examples:asio: echo-fixed" COMMAND asio sim --world echo-fixed --seeds 1..20 --shard none
    EXIT_CODE 0 OUTPUT "all 20 seeds passed")
  piccolo_command_test("examples:asio: https" COMMAND asio sim --world https --seeds 1..5 --shard none
    EXIT_CODE 0 OUTPUT "all 5 seeds passed")
else()
  piccolo_left_out("examples:asio" ${needs_plain_x86})
endif()

if(TARGET raft)
  # Not only the seeds of the repros: an update of a library can change what happens in them.
  function(raft_test repro exit_code output)
    piccolo_command_test("examples:raft: ${repro}"
      COMMAND raft sim --scenario ${PROJECT_SOURCE_DIR}/examples/raft/repros/${repro}.toml --seeds 1..100 --max-failures 1 --shard none
      EXIT_CODE ${exit_code} OUTPUT "${output}")
  endfunction()
  foreach(repro IN ITEMS crash-after-pause crash-after-failed-sync crash-without-descriptors)
    raft_test(${repro} 1 "crashed with SIGSEGV")
  endforeach()
  raft_test(nothing-is-committed 3 "failed `numbers are acknowledged`")
  piccolo_command_test("examples:raft: log_checks"
    COMMAND env PATH=$<TARGET_FILE_DIR:numbers>:/usr/bin:/bin $<TARGET_FILE:piccolo-run> -f ${PROJECT_SOURCE_DIR}/examples/raft/piccolo.toml
      --seeds 1..2 --duration 5s --faults none --shard none
    EXIT_CODE 0 OUTPUT "`@agree applied`: evaluated [1-9]")
else()
  piccolo_left_out("examples:raft" "it needs libraft 0.15, and a build for x86-64 without sanitizers")
endif()

if(TARGET gateway_node)
  add_test(NAME examples:gateway  # with Debian's modules
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/service/gateway_test.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  set_tests_properties(examples:gateway PROPERTIES LABELS examples TIMEOUT ${default_timeout})
  piccolo_command_test("examples:gateway's world" COMMAND gateway_world sim --seeds 1..20 --tls 1 --check all --shard none
    EXIT_CODE 0 OUTPUT "all 20 seeds passed")
  foreach(bug IN ITEMS 1 2)
    piccolo_command_test("examples:gateway's bug ${bug}" COMMAND gateway_world sim --bug ${bug} --seeds 1..1000 --max-failures 1 --shard none
      EXIT_CODE 3 OUTPUT "failed `everyone hears all`")
  endforeach()
else()
  piccolo_left_out("examples:gateway" ${needs_examples})
endif()

if(TARGET counter)
  piccolo_add_test(NAME examples:counter COMMAND counter SEEDS 200 OPTIONS --check all --strict
    PROPERTIES LABELS examples TIMEOUT ${default_timeout})
else()
  piccolo_left_out("examples:counter" ${needs_examples})
endif()
