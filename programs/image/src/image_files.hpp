#pragma once

// The manifests and blobs of an image, in a directory or in a tar archive. The names come from the
// image itself, so none leads to another file of the machine.

#include <functional>
#include <optional>
#include <string>

#include "blob.hpp"

namespace piccolo::image {

// Finds a regular file by its relative name. Throws ImageError.
using ImageFiles = std::function<std::optional<Blob>(const std::string& name)>;

ImageFiles files_in_directory(const std::string& directory);
// A compressed archive is unpacked into one file in `work_directory`.
ImageFiles files_in_archive(const Blob& archive, const std::string& work_directory);

}  // namespace piccolo::image
