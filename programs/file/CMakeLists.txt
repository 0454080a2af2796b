# piccolo.toml and its flags. It is a library of its own because worlds with `runs_programs` need it, but not the kernel.
piccolo_component(program_file DEPENDS piccolo::sim PRIVATE_DEPENDS piccolo::os)
# The extension interface is internal to `sim`.
target_include_directories(piccolo_program_file PRIVATE ${PROJECT_SOURCE_DIR}/sim/src)
# `sim` only has a weak reference to it (sim/src/run/world_extension.hpp).
target_link_options(piccolo_program_file INTERFACE LINKER:--undefined=piccolo_program_file_extension)
piccolo_in_pieces(piccolo_program_file)
