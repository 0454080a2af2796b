if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(zoo LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
endif()

# Worlds with planted bugs and their correct twins. See zoo.hpp.
find_package(fmt REQUIRED)

add_library(piccolo_zoo STATIC
  additions.cpp
  all.cpp
  echo/double_delivery.cpp
  echo/full_buffers.cpp
  echo/half_open.cpp
  echo/lost_wakeup.cpp
  echo/parts.cpp
  echo/short_io.cpp
  echo/specimens.cpp
  echo/stream_leak.cpp
  echo/unbounded_queue.cpp
  echo/wall_clock.cpp
  gossip/beliefs.cpp
  gossip/member.cpp
  gossip/specimens.cpp
  incidents/addresses.cpp
  incidents/connections.cpp
  incidents/datagrams.cpp
  incidents/specimens.cpp
  locks/ledger.cpp
  locks/lock_service.cpp
  locks/specimens.cpp
  locks/worker.cpp
  register/counter.cpp
  register/primary_backup.cpp
  register/quorum_register.cpp
  register/specimens.cpp
  register/view_service.cpp
  register/workload.cpp
  rpc.cpp
  storage/counter_files.cpp
  storage/specimens.cpp)
add_library(piccolo::zoo ALIAS piccolo_zoo)
target_compile_features(piccolo_zoo PUBLIC cxx_std_23)
target_include_directories(piccolo_zoo PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(piccolo_zoo PUBLIC piccolo::sim PRIVATE ${example_options} fmt::fmt)
if(NOT PROJECT_NAME STREQUAL zoo)
  # These worlds have their own frames and messages; the others use rpc.hpp.
  file(GLOB own_protocols RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} echo/*.cpp gossip/*.cpp incidents/*.cpp)
  piccolo_in_pieces(piccolo_zoo PIECE ${own_protocols})
  if(NOT PICCOLO_SANITIZE)  # there, the examples are not optimised, but the precompiled header is
    piccolo_reuse_headers(piccolo_zoo)
  endif()
endif()

add_executable(zoo main.cpp)
target_link_libraries(zoo PRIVATE ${example_options} piccolo::zoo)
