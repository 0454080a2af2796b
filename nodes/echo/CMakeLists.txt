piccolo_component(node DEPENDS piccolo::core PRIVATE_DEPENDS piccolo::config)
piccolo_in_pieces(piccolo_node)
