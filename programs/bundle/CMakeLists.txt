# Bundles, and the commands for images. It is a library of its own because only piccolo-run needs libarchive.
piccolo_component(bundle DEPENDS piccolo::programs PRIVATE_DEPENDS piccolo::os piccolo::program_file piccolo::image
  piccolo::compose)
target_include_directories(piccolo_bundle PRIVATE ../src ../file/src ${PROJECT_SOURCE_DIR}/sim/src)
piccolo_in_pieces(piccolo_bundle)
piccolo_link_optional(bundle libarchive piccolo_libarchive src/archive_file.cpp)
