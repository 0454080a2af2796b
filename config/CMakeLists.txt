piccolo_component(config DEPENDS piccolo::core PRIVATE_DEPENDS tomlplusplus::tomlplusplus)
piccolo_in_pieces(piccolo_config)
