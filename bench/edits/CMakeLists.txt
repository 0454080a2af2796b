# edited_zoo is the zoo with harmless changes to all its programs. The linker sends the zoo's calls of `add_node` and `add_client`
# to edited_zoo.cpp, so each edit needs no build of its own.
add_executable(edited_zoo EXCLUDE_FROM_ALL edited_zoo.cpp ${PROJECT_SOURCE_DIR}/examples/zoo/main.cpp)
target_link_libraries(edited_zoo PRIVATE piccolo_options piccolo::zoo)
set(name_and_program NSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEESt8functionIFNS_4TaskIvEERNS_3EnvEEE)
set(add_node _ZN7piccolo3sim10Simulation8add_nodeEj${name_and_program})
set(add_client _ZN7piccolo3sim10Simulation10add_clientE${name_and_program})
target_compile_definitions(edited_zoo PRIVATE ADD_NODE="${add_node}" ADD_CLIENT="${add_client}")
target_link_options(edited_zoo PRIVATE LINKER:--wrap=${add_node} LINKER:--wrap=${add_client})
