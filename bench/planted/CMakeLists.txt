# piccolo_planted is the program piccolo with the bugs of store.toml. The linker finds these copies of the components before
# their libraries.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(piccolo_planted EXCLUDE_FROM_ALL $<TARGET_OBJECTS:piccolo>)
foreach(component raft consensus store)
  get_target_property(directory piccolo_${component} SOURCE_DIR)
  string(APPEND directory /src)
  get_target_property(sources piccolo_${component} SOURCES)
  add_custom_command(OUTPUT planted_${component}.cpp
    COMMAND ${Python3_EXECUTABLE} -B planting.py store.toml ${directory} ${CMAKE_CURRENT_BINARY_DIR}/planted_${component}.cpp
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    DEPENDS planting.py store.toml ${sources})
  target_sources(piccolo_planted PRIVATE planted_${component}.cpp)
  target_include_directories(piccolo_planted BEFORE PRIVATE ${directory})
endforeach()
get_target_property(libraries piccolo LINK_LIBRARIES)
target_link_libraries(piccolo_planted PRIVATE ${libraries} piccolo_xxhash OpenSSL::SSL)
target_compile_options(piccolo_planted PRIVATE -w)
target_compile_definitions(piccolo_planted PRIVATE $<TARGET_PROPERTY:piccolo_store,COMPILE_DEFINITIONS>)
piccolo_use_boost(piccolo_planted)

# machines_planted has the worlds of three small services, with the bugs of machines.toml in those services and the bugs of
# replication.toml in the library.
get_target_property(directory piccolo_replication SOURCE_DIR)
get_target_property(sources piccolo_replication SOURCES)
add_custom_command(OUTPUT planted_replication.cpp
  COMMAND ${Python3_EXECUTABLE} -B planting.py replication.toml ${directory}/src ${CMAKE_CURRENT_BINARY_DIR}/planted_replication.cpp
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  DEPENDS planting.py replication.toml ${sources})
add_executable(machines_planted EXCLUDE_FROM_ALL machines/main.cpp planted_replication.cpp)
target_include_directories(machines_planted BEFORE PRIVATE ${directory}/src ${PROJECT_SOURCE_DIR}/tests/replication)
target_link_libraries(machines_planted PRIVATE piccolo::replication_world piccolo::consensus piccolo::net_real piccolo::os)
target_compile_options(machines_planted PRIVATE -w)
piccolo_optimise_less(machines_planted RELEASE -Og)
