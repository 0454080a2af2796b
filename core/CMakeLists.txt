piccolo_component(core DEPENDS fmt::fmt BUILD_DEPENDS piccolo_xxhash)
# Only the programs that use these link them.
file(GLOB service CONFIGURE_DEPENDS src/service/*.cpp)
piccolo_in_pieces(piccolo_core PIECE ${service})
