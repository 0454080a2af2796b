add_library(journal STATIC journal.cpp records.cpp)
target_link_libraries(journal PUBLIC piccolo::rpc piccolo::tls PRIVATE piccolo_options)

add_executable(journal_node node.cpp)
target_link_libraries(journal_node PRIVATE piccolo_options journal piccolo::net_real piccolo::node CLI11::CLI11)
add_executable(journal_world world.cpp)
target_link_libraries(journal_world PRIVATE piccolo_options journal piccolo::sim)
