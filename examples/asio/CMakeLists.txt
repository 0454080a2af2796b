if(NOT PROJECT_NAME)  # a copy, outside of Piccolo's build
  cmake_minimum_required(VERSION 4.4)
  project(asio LANGUAGES CXX)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
  set(CMAKE_CXX_STANDARD 23)
  find_package(piccolo REQUIRED)
endif()

find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)

# The programs under test do not use Piccolo. They run for real, too.
foreach(program IN ITEMS echo_server echo_client echo_server_fixed echo_client_fixed https_server)
  add_executable(${program} ${program}.cpp)
  target_link_libraries(${program} PRIVATE Threads::Threads)
  target_compile_options(${program} PRIVATE -O0)  # compiles faster
  if(program STREQUAL "echo_server")
    target_precompile_headers(${program} PRIVATE <boost/asio.hpp>)
  elseif(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${program} REUSE_FROM echo_server)
  endif()
endforeach()
target_link_libraries(https_server PRIVATE OpenSSL::SSL)

add_executable(asio main.cpp)
target_link_libraries(asio PRIVATE ${example_options} piccolo::sim piccolo::posix)
target_compile_definitions(asio PRIVATE
  PROGRAMS="$<TARGET_FILE_DIR:echo_server>" SOURCES="${CMAKE_CURRENT_SOURCE_DIR}")
add_dependencies(asio echo_server echo_client echo_server_fixed echo_client_fixed https_server)
