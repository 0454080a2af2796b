#pragma once

// Finds the image for linux/amd64 in an OCI layout, in any form of `docker save`, or in a directory
// of skopeo's transport `dir:`.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "image_files.hpp"

namespace piccolo::image {

struct Layer {
  Blob blob;
  std::string name;          // of its file
  std::string digest;        // of the blob; empty if the format has none
  std::string plain_digest;  // after decompression: its `diff_id`
};

struct Manifest {
  std::string id;  // the digest of the configuration
  // Its object `config`, without nulls. The keys that Piccolo uses have the types of the standard.
  std::string config;
  std::vector<Layer> layers;  // the lowest first; they exist, but were not read
};

// `tag` selects one of several images. Accepts any files. Throws ImageError.
Manifest read_manifest(const ImageFiles& files, const std::string& tag);

}  // namespace piccolo::image
