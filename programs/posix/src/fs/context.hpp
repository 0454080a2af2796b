#pragma once

// What a process has of the file system. A fork copies it.

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "fs/dentry.hpp"

namespace piccolo::posix {

class Mounts;
struct Executable;
struct Mount;

class FsContext {
 public:
  // For the first process of a program, which in a container begins as root. Elsewhere its
  // directory is absolute and has no links. Throws std::runtime_error if that does not exist.
  // `system_mounts` is called after each boot, and at each start of a container.
  FsContext(Env& env, const Executable& program, std::vector<Mount> (*system_mounts)(Env&));

  const DentryPtr& root() const noexcept;
  Mounts& mounts() const noexcept { return *mounts_; }

 private:
  std::shared_ptr<Mounts> mounts_;  // of the host

 public:
  DentryPtr working_directory;
  mode_t umask = 022;
  Credentials credentials;
};

}  // namespace piccolo::posix
