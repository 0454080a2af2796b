piccolo_component(net_sim DEPENDS piccolo::core)
piccolo_in_pieces(piccolo_net_sim)
