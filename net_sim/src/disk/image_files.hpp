#pragma once

// The changed files of an image, with their content.

#include <vector>

#include "piccolo/net_sim/disk_image.hpp"

namespace piccolo {

class DiskFile;

struct ImageFile {
  ChangedFile file;
  const DiskFile* content = nullptr;  // of a regular file without `real_path`; in the image
};

std::vector<ImageFile> files_of_volume(const Volume& volume);
std::vector<ImageFile> files_of_image(const DiskImage& image);

}  // namespace piccolo
