# A user's project of commit e511854. tests/corpus builds it, because the bridge is slow to compile.
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
find_package(piccolo 0.4 REQUIRED COMPONENTS sim net_real rpc tls asio)
add_executable(service service.cpp)
target_link_libraries(service PRIVATE piccolo::rpc piccolo::tls piccolo::sim piccolo::net_real)
add_executable(bridge bridge.cpp)
target_link_libraries(bridge PRIVATE piccolo::asio piccolo::sim)
