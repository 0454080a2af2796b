piccolo_component(node DEPENDS piccolo::core piccolo::config)
piccolo_in_pieces(piccolo_node)
