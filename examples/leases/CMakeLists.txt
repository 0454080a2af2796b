if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(leases LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  find_package(piccolo REQUIRED)
endif()

add_executable(leases main.cpp)
target_link_libraries(leases PRIVATE ${example_options} piccolo::replication)
add_executable(leases_follow follow.cpp)
target_link_libraries(leases_follow PRIVATE ${example_options} piccolo::replication)
add_executable(leases_subscriber subscriber.cpp)
target_link_libraries(leases_subscriber PRIVATE ${example_options} piccolo::replication piccolo::net_real)
add_executable(leases_world world.cpp)
target_link_libraries(leases_world PRIVATE ${example_options} piccolo::replication_world)

# The build fails if fields() leaves out a data member, or if code that runs in the simulator is not deterministic.
piccolo_lint(leases)
piccolo_lint(leases_world)
