piccolo_component(tls DEPENDS piccolo::core PRIVATE_DEPENDS piccolo::config OpenSSL::SSL)
piccolo_in_pieces(piccolo_tls PIECE src/seeded_library.cpp src/simulated.cpp)  # which real programs do not link
piccolo_optimise_less(piccolo_tls RELEASE -O1)  # it spends its time in OpenSSL
