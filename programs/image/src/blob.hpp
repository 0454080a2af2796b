#pragma once

// A part of a real file. All functions throw std::system_error if it cannot be read.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::image {

using ByteSink = std::function<void(std::string_view)>;

inline constexpr std::size_t block_bytes = std::size_t{256} << 10U;

struct Blob {
  std::shared_ptr<const os::FileDescriptor> file;
  std::uint64_t offset = 0;
  std::uint64_t size = 0;

  // Throws EINVAL unless it is a regular file.
  static Blob of_file(const std::string& path);

  Blob part(std::uint64_t at, std::uint64_t bytes) const { return {file, offset + at, bytes}; }
  // Throws ESTALE if the file ends before.
  void copy_to(const ByteSink& sink) const;
  std::string text() const;
  // Changes whenever the file does, even if its time of modification is restored.
  std::string version() const;
};

}  // namespace piccolo::image
