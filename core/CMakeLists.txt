piccolo_component(core DEPENDS fmt::fmt BUILD_DEPENDS piccolo_xxhash)
piccolo_in_pieces(piccolo_core)
