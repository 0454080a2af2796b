piccolo_component(compat DEPENDS piccolo::net_sim)
target_include_directories(piccolo_compat PRIVATE ${PROJECT_SOURCE_DIR}/net_sim/src)
piccolo_in_pieces(piccolo_compat)

# Current headers include the declarations of their deprecated members from here, so all code sees the same classes.
target_include_directories(piccolo_core PUBLIC $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>)
