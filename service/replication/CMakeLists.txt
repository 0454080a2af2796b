piccolo_component(replication DEPENDS piccolo::rpc piccolo::tls
  PRIVATE_DEPENDS piccolo::consensus piccolo::config piccolo::net_real piccolo::os)
# Only the programs that call `run_main` link the command line, and with it the real environment.
file(GLOB command CONFIGURE_DEPENDS src/command/*.cpp)
# The same goes for the blocking client.
file(GLOB blocking CONFIGURE_DEPENDS src/blocking/*.cpp)
piccolo_in_pieces(piccolo_replication PIECE ${command} PIECE ${blocking})
piccolo_optimise_less(piccolo_replication RELEASE -O2)
piccolo_optimise_less(piccolo_replication RELEASE -Og UNITS_OF ${command})
