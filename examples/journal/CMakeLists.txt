# piccolo::asio adds Asio to each source of a target, so the pages have a target of their own.
add_library(journal_pages STATIC pages.cpp)
target_link_libraries(journal_pages PRIVATE piccolo_options piccolo::asio piccolo::rpc piccolo::tls)
add_library(journal STATIC journal.cpp)
target_link_libraries(journal PUBLIC piccolo::rpc piccolo::tls PRIVATE piccolo_options journal_pages)
add_executable(journal_node node.cpp)
target_link_libraries(journal_node PRIVATE piccolo_options journal piccolo::net_real)
add_executable(journal_world world.cpp)
target_link_libraries(journal_world PRIVATE piccolo_options journal piccolo::sim)
