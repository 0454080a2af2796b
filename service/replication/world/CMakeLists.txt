piccolo_component(replication_world DEPENDS piccolo::replication piccolo::sim PRIVATE_DEPENDS piccolo::consensus_world ${CMAKE_DL_LIBS})
target_include_directories(piccolo_replication_world PRIVATE ${PROJECT_SOURCE_DIR}/service/replication/src)
piccolo_in_pieces(piccolo_replication_world)
piccolo_optimise_less(piccolo_replication_world RELEASE -O1)
