#pragma once

#include <sys/sysmacros.h>

#include "files/file.hpp"

namespace piccolo::posix {

// A file that is only an object of the kernel, such as an eventfd. All of them share one inode.
class AnonymousFile : public File {
 public:
  explicit AnonymousFile(int status_flags) noexcept : File(O_RDWR | status_flags) {}

  std::int64_t seek(std::int64_t /*offset*/, int /*from*/) override { return 0; }
  std::int64_t status(struct stat& into) const override {
    into = {};
    into.st_dev = makedev(0, 14);
    into.st_ino = 1057;
    into.st_mode = 0600;
    into.st_nlink = 1;
    into.st_blksize = 4096;
    return 0;
  }
};

}  // namespace piccolo::posix
