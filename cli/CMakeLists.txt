file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/*.cpp)
add_executable(piccolo ${sources})
add_executable(piccolo::piccolo ALIAS piccolo)
if(NOT PROJECT_IS_TOP_LEVEL)
  set_target_properties(piccolo PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
target_include_directories(piccolo PRIVATE src)
target_compile_definitions(piccolo PRIVATE PICCOLO_VERSION="${PROJECT_VERSION}")
target_link_libraries(piccolo PRIVATE
  piccolo_options piccolo::config piccolo::net_real piccolo::node_world piccolo::os piccolo::store piccolo::tls
  nlohmann_json::nlohmann_json)
piccolo_in_pieces(piccolo)
# clang-tidy reports exceptions that leave main() if it sees where they come from.
set_source_files_properties(src/main.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
