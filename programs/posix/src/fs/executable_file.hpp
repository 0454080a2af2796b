#pragma once

// A file that is about to be executed, whether it is real or a program has written it.

#include <memory>
#include <string>

#include "files/file_pages.hpp"
#include "fs/dentry.hpp"

namespace piccolo::posix {

struct ExecutableFile {
  DentryPtr dentry;  // for /proc/PID/exe
  // Its `host_path` and `host_descriptor` are for the loader, and to read a script's first line.
  std::shared_ptr<FilePages> content;
  bool is_original = false;  // a file of the base tree, unchanged
  // While this exists, the file cannot be opened for writing (ETXTBSY).
  std::shared_ptr<void> denies_writes;
};

// Fails as execve(2) does: with -EACCES, -ELOOP for a symbolic link, or -ETXTBSY.
OrErrno<ExecutableFile> open_executable(const Credentials& user, const DentryPtr& file);

}  // namespace piccolo::posix
