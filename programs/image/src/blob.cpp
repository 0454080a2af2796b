#include "blob.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::image {

Blob Blob::of_file(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) os::throw_errno(path);
  if (!S_ISREG(status.st_mode))  // opening a device can have effects
    throw std::system_error(EINVAL, std::generic_category(), path + " is not a regular file");
  os::FileDescriptor opened(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
  if (!opened.valid() || ::fstat(opened.get(), &status) != 0) os::throw_errno(path);
  return {std::make_shared<os::FileDescriptor>(std::move(opened)), 0,
          static_cast<std::uint64_t>(status.st_size)};
}

void Blob::copy_to(const ByteSink& sink) const {
  std::string block;
  for (std::uint64_t at = 0; at < size; at += block.size()) {
    block.resize(std::min<std::uint64_t>(block_bytes, size - at));
    if (os::read_at(file->get(), offset + at, block) != block.size())
      throw std::system_error(ESTALE, std::generic_category(), "a file of an image has changed");
    sink(block);
  }
}

std::string Blob::text() const {
  std::string all;
  all.reserve(size);
  copy_to([&all](std::string_view block) { all += block; });
  return all;
}

std::string Blob::version() const {
  struct stat status{};
  if (::fstat(file->get(), &status) != 0) os::throw_errno("a file of an image");
  return fmt::format("{} {} {}.{} {}.{}", status.st_ino, status.st_size, status.st_mtim.tv_sec,
                     status.st_mtim.tv_nsec, status.st_ctim.tv_sec, status.st_ctim.tv_nsec);
}

}  // namespace piccolo::image
