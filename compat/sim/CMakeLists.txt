piccolo_component(compat_sim DEPENDS piccolo::compat piccolo::echo_world)
target_include_directories(piccolo_compat_sim PRIVATE ${PROJECT_SOURCE_DIR}/sim/src)
