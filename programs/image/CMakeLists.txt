# Imports container images, and answers the paths of os/image_paths.hpp.
piccolo_component(image
  PRIVATE_DEPENDS piccolo::config piccolo::os OpenSSL::Crypto Threads::Threads
  BUILD_DEPENDS nlohmann_json::nlohmann_json)
piccolo_in_pieces(piccolo_image)
piccolo_link_optional(image libarchive piccolo_libarchive src/tar_reader.cpp)
# An import spends its time in the libraries.
piccolo_optimise_less(piccolo_image RELEASE -Og)
