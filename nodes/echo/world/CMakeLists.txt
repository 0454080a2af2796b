piccolo_component(echo_world DEPENDS piccolo::node piccolo::sim)
piccolo_in_pieces(piccolo_echo_world)
