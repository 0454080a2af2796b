add_executable(posix_greedy greedy.cpp)
target_link_libraries(posix_greedy PRIVATE piccolo_options)
target_compile_options(posix_greedy PRIVATE -fno-sanitize=all -O0)
target_link_options(posix_greedy PRIVATE -fno-sanitize=all)

piccolo_test(limits_tests SOURCES host_limits_test.cpp buffering_test.cpp LIBRARIES piccolo::posix)
target_compile_definitions(limits_tests PRIVATE PICCOLO_GREEDY="$<TARGET_FILE:posix_greedy>")
add_dependencies(limits_tests posix_greedy)
