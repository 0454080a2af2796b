piccolo_component(raft)
piccolo_in_pieces(piccolo_raft)
