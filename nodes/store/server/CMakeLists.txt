piccolo_component(store DEPENDS piccolo::core piccolo::node piccolo::consensus PRIVATE_DEPENDS piccolo::config piccolo::tls OpenSSL::SSL piccolo_lua
  BUILD_DEPENDS piccolo_xxhash)
piccolo_use_boost(piccolo_store)
# These spend their time in OpenSSL or the kernel, or run rarely.
file(GLOB less_optimised CONFIGURE_DEPENDS src/monitoring/*.cpp src/tls/*.cpp)
file(GLOB_RECURSE script_sources CONFIGURE_DEPENDS src/scripts/*.cpp)
piccolo_in_pieces(piccolo_store PIECE ${less_optimised} PIECE ${script_sources})
if(NOT PICCOLO_SANITIZE)
  piccolo_optimise_less(piccolo_store RELEASE -O2)
  piccolo_optimise_less(piccolo_store RELEASE -O1 UNITS_OF ${less_optimised})
endif()
target_compile_definitions(piccolo_store PRIVATE PICCOLO_STORE_VERSION="${PROJECT_VERSION}")
