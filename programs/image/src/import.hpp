#pragma once

// Reads images into the cache, and verifies their digests. The functions throw ImageError, and
// std::system_error for the machine's own errors.

#include <string>
#include <system_error>

#include "cache.hpp"
#include "manifest.hpp"
#include "piccolo/image/error.hpp"

namespace piccolo::image {

void import_manifest(const Manifest& manifest, const Cache& cache, const Cache::Lock& lock);

// `path` is an archive, or a directory with a manifest. It is only imported if it has changed.
ImageIndex import_path(const std::string& path, const std::string& tag, const Cache& cache);

// An error of the machine, in the words of this component.
ImageError import_error(const std::system_error& error);

}  // namespace piccolo::image
