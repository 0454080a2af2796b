piccolo_component(core DEPENDS fmt::fmt BUILD_DEPENDS piccolo_xxhash)
# Only the programs that use these link them.
file(GLOB service CONFIGURE_DEPENDS src/service/*.cpp)
file(GLOB peers CONFIGURE_DEPENDS src/peers/*.cpp)
piccolo_in_pieces(piccolo_core PIECE ${service} PIECE ${peers})
if(PICCOLO_SANITIZE)  # the store's fuzzer links another checksum
  set_source_files_properties(src/checksum.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
