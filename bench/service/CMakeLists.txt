# The programs of `./dev bench micro service`.
add_executable(service_rpc EXCLUDE_FROM_ALL rpc.cpp)
target_link_libraries(service_rpc PRIVATE piccolo_options piccolo::net_real piccolo::rpc)
add_executable(service_peers EXCLUDE_FROM_ALL peers.cpp ../memory/heap.cpp)
target_link_libraries(service_peers PRIVATE piccolo_options piccolo::net_real piccolo::rpc)
add_executable(service_http EXCLUDE_FROM_ALL http.cpp)
target_link_libraries(service_http PRIVATE piccolo_options piccolo::net_real piccolo::asio)
if(TARGET piccolo_posix)
  add_executable(service_echo_server EXCLUDE_FROM_ALL echo_server.cpp)
  target_link_libraries(service_echo_server PRIVATE piccolo_options)
  add_executable(service_echo_world EXCLUDE_FROM_ALL echo_world.cpp)
  target_link_libraries(service_echo_world PRIVATE piccolo_options piccolo::asio piccolo::posix piccolo::sim)
  target_compile_definitions(service_echo_world PRIVATE ECHO_SERVER="$<TARGET_FILE:service_echo_server>")
  add_dependencies(service_echo_world service_echo_server)
endif()
add_executable(service_overload EXCLUDE_FROM_ALL overload.cpp)  # also for `./dev test-long soak`
target_link_libraries(service_overload PRIVATE piccolo_options piccolo::net_real piccolo::rpc piccolo::tls)
add_executable(service_limits EXCLUDE_FROM_ALL limits.cpp)  # ./dev bench micro limits
target_link_libraries(service_limits PRIVATE piccolo_options piccolo::net_real piccolo::os piccolo::rpc piccolo::sim)
# Only this program needs gRPC.
add_executable(service_grpc EXCLUDE_FROM_ALL grpc.cpp)
target_link_libraries(service_grpc PRIVATE piccolo_options grpc++ grpc gpr absl_synchronization)
# Debian 12's Abseil includes <ciso646>, which has a `#warning` in the headers of GCC 16.
target_compile_options(service_grpc PRIVATE -Wno-cpp)
