piccolo_component(store DEPENDS piccolo::core piccolo::node piccolo::raft PRIVATE_DEPENDS piccolo::config OpenSSL::SSL piccolo_lua
  BUILD_DEPENDS piccolo_xxhash)
file(GLOB tls_sources CONFIGURE_DEPENDS src/tls/*.cpp)
file(GLOB_RECURSE script_sources CONFIGURE_DEPENDS src/scripts/*.cpp)
piccolo_in_pieces(piccolo_store PIECE ${tls_sources} PIECE ${script_sources})
target_compile_definitions(piccolo_store PRIVATE PICCOLO_STORE_VERSION="${PROJECT_VERSION}")
