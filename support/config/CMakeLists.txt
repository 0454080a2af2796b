piccolo_component(config DEPENDS piccolo::core PRIVATE_DEPENDS tomlplusplus::tomlplusplus)
piccolo_use_boost(piccolo_config)
piccolo_in_pieces(piccolo_config PIECE src/pattern.cpp)
piccolo_optimise_less(piccolo_config RELEASE -Og)
piccolo_optimise_less(piccolo_config RELEASE -O1 UNITS_OF src/pattern.cpp)  # matches each line that a program prints
