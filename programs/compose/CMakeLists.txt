# Compose files. It is a library of its own because only piccolo-run needs libfyaml.
piccolo_component(compose DEPENDS piccolo::sim PRIVATE_DEPENDS piccolo::os piccolo::program_file)
target_include_directories(piccolo_compose PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/programs/file/src>)
target_include_directories(piccolo_compose PRIVATE ${PROJECT_SOURCE_DIR}/sim/src)
piccolo_in_pieces(piccolo_compose)
piccolo_link_optional(compose libfyaml piccolo_libfyaml src/yaml.cpp)
