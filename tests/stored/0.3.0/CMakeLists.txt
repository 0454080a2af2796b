# A user's project of commit bbf188f, for installed_test.py.
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
find_package(piccolo 0.3 REQUIRED COMPONENTS sim programs net_real piccolo-run OPTIONAL_COMPONENTS posix)
set(components programs echo_world program_file compose image bundle)
find_package(piccolo 0.3 REQUIRED COMPONENTS ${components})
foreach(name IN LISTS components ITEMS posix)
  if(NOT TARGET piccolo::${name} OR NOT piccolo_${name}_FOUND)
    message(FATAL_ERROR "piccolo::${name} or piccolo_${name}_FOUND is missing")
  endif()
endforeach()

add_executable(api api.cpp)
target_link_libraries(api PRIVATE piccolo::programs piccolo::net_real)

enable_testing()
add_test(NAME api COMMAND api)
add_test(NAME stress COMMAND piccolo::piccolo-run stress --seeds 1..20 --jobs 1 -- ${CMAKE_SOURCE_DIR}/fixed/race)
piccolo_add_test(NAME old REPROS samples/repros OPTIONS --nearby-runs 5 --stress ${CMAKE_SOURCE_DIR}/fixed/race)
