# A user's project of commit 61efcb3. Each program links one target, and uses what that target had.
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
add_subdirectory(${PICCOLO_SOURCE} piccolo EXCLUDE_FROM_ALL)
foreach(name core net_sim sim)
  add_executable(uses_${name} ${name}.cpp)
  target_link_libraries(uses_${name} PRIVATE piccolo::${name})
endforeach()
