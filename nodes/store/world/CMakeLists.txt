# The released target `node_world` provides the worlds of both the store and the echo node.
piccolo_component(node_world DEPENDS piccolo::echo_world piccolo::store piccolo::tls PRIVATE_DEPENDS piccolo::consensus_world)
piccolo_in_pieces(piccolo_node_world)
if(NOT PICCOLO_SANITIZE)
  piccolo_optimise_less(piccolo_node_world RELEASE -O1)
endif()
