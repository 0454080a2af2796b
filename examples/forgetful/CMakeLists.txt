add_executable(forgetful main.cpp)
target_link_libraries(forgetful PRIVATE piccolo_options piccolo::echo_world)
piccolo_reuse_headers(forgetful)
piccolo_optimise_less(forgetful RELEASE -Og)
