piccolo_component(consensus DEPENDS piccolo::core piccolo::raft PRIVATE_DEPENDS piccolo::config)
# These spend their time in the kernel.
file(GLOB files CONFIGURE_DEPENDS src/files/*.cpp)
# Only the commands for operators link these.
file(GLOB offline CONFIGURE_DEPENDS src/offline/*.cpp)
piccolo_in_pieces(piccolo_consensus PIECE ${files} PIECE ${offline})
if(NOT PICCOLO_SANITIZE)
  piccolo_optimise_less(piccolo_consensus RELEASE -O2)
  piccolo_optimise_less(piccolo_consensus RELEASE -O1 UNITS_OF ${files} ${offline})
endif()
