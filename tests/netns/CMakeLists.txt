# Two machines and a network that can fail: simulated, or real kernels joined by a simulated link. For the conformance tests and
# bench/fidelity.
add_library(piccolo_netns STATIC
  firewall.cpp guarded.cpp namespace.cpp relay.cpp route.cpp wire.cpp wire_netns.cpp wire_sim.cpp)
piccolo_in_pieces(piccolo_netns)
target_include_directories(piccolo_netns PUBLIC . PRIVATE ..)
target_link_libraries(piccolo_netns
  PUBLIC piccolo::core piccolo::net_sim piccolo::os PRIVATE piccolo::net_real piccolo_options)
