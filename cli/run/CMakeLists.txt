add_executable(piccolo-run main.cpp)
add_executable(piccolo::piccolo-run ALIAS piccolo-run)
target_link_libraries(piccolo-run PRIVATE piccolo_options piccolo::programs)
