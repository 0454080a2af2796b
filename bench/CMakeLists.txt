# Benchmarks may use the internal headers of sim and os.
include_directories(${PROJECT_SOURCE_DIR}/sim/src ${PROJECT_SOURCE_DIR}/support/os/include)

# The measured work.
add_library(bench_work STATIC EXCLUDE_FROM_ALL
  work/bare.cpp work/bare_flight.cpp work/bulk.cpp work/chatter.cpp work/echo.cpp work/records.cpp work/scale.cpp work/talk.cpp work/tasks.cpp)
target_include_directories(bench_work PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(bench_work PUBLIC piccolo::node_world PRIVATE piccolo_options)
piccolo_reuse_headers(bench_work)

# budget_work counts instructions, so it contains nothing else. It is built on request in the tree of the tests, so that the
# budget needs no build of its own.
add_executable(budget_work EXCLUDE_FROM_ALL budget/main.cpp)
target_link_libraries(budget_work PRIVATE piccolo_options bench_work)
add_subdirectory(planted)
add_subdirectory(replication)
add_subdirectory(service)
# The clients of store/measure.
add_executable(store_load store/load.cpp store/protocols.cpp)
piccolo_in_pieces(store_load)
target_include_directories(store_load PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(store_load PRIVATE piccolo_options piccolo_os fmt::fmt OpenSSL::SSL)
if(TARGET tests_of_tools)  # tests/components.txt cannot name a target that is defined after the tests
  add_dependencies(tests_of_tools store_load)
endif()
if(TARGET piccolo_zoo)
  add_subdirectory(edits)
endif()
if(NOT PICCOLO_BUILD_BENCH)
  return()
endif()
find_package(benchmark REQUIRED)

# piccolo_bench measures times, each together with its baseline.
add_executable(piccolo_bench
  support/child.cpp support/core.cpp support/machine.cpp support/pair.cpp
  real/echo.cpp real/load.cpp real/server_process.cpp real/storage.cpp
  sim/bulk.cpp sim/echo.cpp sim/scale.cpp sim/seeds.cpp sim/storage.cpp sim/tasks.cpp sim/threads.cpp)
target_link_libraries(piccolo_bench PRIVATE
  piccolo_options bench_work piccolo::net_real piccolo::os benchmark::benchmark benchmark::benchmark_main)

# memory_bench measures the memory of a world, and checks that it does not grow.
add_executable(memory_bench memory/heap.cpp memory/main.cpp)
target_link_libraries(memory_bench PRIVATE piccolo_options bench_work fmt::fmt nlohmann_json::nlohmann_json)

# The echo servers that real/echo.cpp compares, each in its own process.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS headers)
find_package(Threads REQUIRED)
add_executable(bench_echo_server
  real/servers/main.cpp real/servers/piccolo.cpp real/servers/raw_epoll.cpp
  real/servers/asio_awaitable.cpp real/servers/asio_callbacks.cpp)
target_link_libraries(bench_echo_server PRIVATE piccolo_options piccolo::net_real Boost::headers Threads::Threads)
add_dependencies(piccolo_bench bench_echo_server)

# Unchanged programs in a simulation.
if(TARGET piccolo_posix)
  add_executable(bench_posix_program posix/program.cpp)
  target_link_libraries(bench_posix_program PRIVATE piccolo_options Boost::headers Threads::Threads)
  target_sources(piccolo_bench PRIVATE posix/posix.cpp)
  target_link_libraries(piccolo_bench PRIVATE piccolo::posix fmt::fmt)
  target_compile_definitions(piccolo_bench PRIVATE BENCH_POSIX_PROGRAM="$<TARGET_FILE:bench_posix_program>")
  add_dependencies(piccolo_bench bench_posix_program)
endif()

# fidelity compares the kernel's TCP with the simulated one over the same link. Needs root and takes minutes.
if(NOT TARGET piccolo_netns)
  add_subdirectory(${PROJECT_SOURCE_DIR}/tests/netns ${CMAKE_CURRENT_BINARY_DIR}/netns)
endif()
add_executable(fidelity fidelity/main.cpp fidelity/measures.cpp)
target_link_libraries(fidelity PRIVATE piccolo_options piccolo_netns fmt::fmt)

# zoo_bench measures the seeds and the CPU time until each planted bug is found, for each task order.
if(NOT TARGET piccolo_zoo)
  add_subdirectory(${PROJECT_SOURCE_DIR}/examples/zoo ${CMAKE_CURRENT_BINARY_DIR}/examples)
endif()
add_executable(zoo_bench zoo/main.cpp zoo/search.cpp)
target_link_libraries(zoo_bench PRIVATE piccolo_options piccolo::zoo fmt::fmt)

# detection_bench measures the CPU time until a campaign with default settings finds a bug.
add_executable(detection_bench detection/main.cpp zoo/search.cpp
  ../tests/sim/broken_discovery.cpp ../tests/sim/broken_nodes.cpp ../tests/sim/broken_timing.cpp)
target_include_directories(detection_bench PRIVATE zoo)
target_link_libraries(detection_bench PRIVATE piccolo_options piccolo::zoo piccolo::node_world fmt::fmt)

# shrink_bench measures how small the failing seeds of the zoo become.
add_executable(shrink_bench shrink/main.cpp)
target_link_libraries(shrink_bench PRIVATE piccolo_options piccolo::zoo fmt::fmt)

# `benchmarks` builds every program of `./dev bench` and `./dev budget`. `./dev bench` runs those of this list only from the
# preset `bench`.
set(of_bench_preset piccolo_bench memory_bench bench_echo_server fidelity zoo_bench detection_bench shrink_bench)
add_custom_target(benchmarks)
add_dependencies(benchmarks ${of_bench_preset} budget_work machines_planted piccolo_planted service_grpc service_http service_overload service_rpc
  service_peers store_load)
foreach(program IN ITEMS crash_states edited_zoo replication_libraft replication_table service_echo_world)
  if(TARGET ${program})
    add_dependencies(benchmarks ${program})
  endif()
endforeach()

# A tree with tests only checks that the programs of the list compile and link, so it builds them on request, and cheaply.
if(PICCOLO_BUILD_TESTS)
  set(pieces_of_piccolo_bench PIECE support/machine.cpp real/echo.cpp sim/scale.cpp sim/threads.cpp)
  foreach(program IN LISTS of_bench_preset)
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL ON)
    piccolo_in_pieces(${program} ${pieces_of_${program}})
    piccolo_reuse_headers(${program})
    piccolo_optimise_less(${program} RELEASE -Og)
  endforeach()
  if(TARGET bench_posix_program)
    set_target_properties(bench_posix_program PROPERTIES EXCLUDE_FROM_ALL ON)
    piccolo_optimise_less(bench_posix_program RELEASE -O0)
  endif()
  return()
endif()

# These tests need the programs above. tests/bench has those that do not.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME bench_json
  COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/tests/bench/json_test.py $<TARGET_FILE:piccolo_bench>)
add_test(NAME bench_memory COMMAND memory_bench --seeds 1000)
set_tests_properties(bench_json bench_memory PROPERTIES LABELS bench TIMEOUT 600)
