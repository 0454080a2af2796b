piccolo_component(rpc DEPENDS piccolo::core)
piccolo_in_pieces(piccolo_rpc)
piccolo_optimise_less(piccolo_rpc RELEASE -O2)
