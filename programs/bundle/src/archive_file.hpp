#pragma once

// A bundle as a tar archive, compressed with zstd. Both functions throw std::runtime_error, which
// says what is wrong without naming the file.

#include <string>

#include "bundle.hpp"
#include "piccolo/os/scratch_directory.hpp"

namespace piccolo::bundle {

// The file appears completely or not at all.
void write_bundle(const std::string& path, const Bundle& bundle);

// Extracts the contents to numbered files in `directory`, so no name in the archive is ever used as
// a real path. Checks the limits first, and then the size and digest of each file.
Bundle read_bundle(const std::string& path, os::ScratchDirectory& directory);

}  // namespace piccolo::bundle
