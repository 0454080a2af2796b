piccolo_test(os_tests SOURCES base_tree_test.cpp child_process_test.cpp disk_cache_test.cpp file_replacement_test.cpp symbolizer_test.cpp)

# Optimised and with debug information, whatever the build type is.
add_library(os_sample OBJECT sample.cpp)
target_link_libraries(os_sample PRIVATE piccolo_options)
target_compile_options(os_sample PRIVATE -O1 -g)
target_link_libraries(os_tests PRIVATE os_sample)
