# A user's project of commit 1082bb4c. tests/corpus builds it, because the bridge is slow to compile.
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
find_package(piccolo 0.5 REQUIRED COMPONENTS sim asio posix)
add_executable(asio asio.cpp)
target_link_libraries(asio PRIVATE piccolo::asio piccolo::sim piccolo::posix)
