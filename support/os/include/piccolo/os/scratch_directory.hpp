#pragma once

// A private temporary directory for files that simulated programs map and execute. Processes that
// are forked later share it.

#include <sys/types.h>

#include <string>
#include <string_view>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::os {

class ScratchDirectory {
 public:
  static constexpr std::string_view name_prefix = "piccolo-inputs-";

  // Only chooses a name, so an unused one costs nothing.
  ScratchDirectory();
  // Removes the directory, if this is the process that has constructed it. What a killed process
  // has left is removed when another one creates its directory.
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  // Creates it at first use: in $TMPDIR, /tmp, /var/tmp or /dev/shm, whichever is the first that is
  // writable and not mounted `noexec`. Throws std::system_error.
  const std::string& path();

 private:
  std::string name_;
  pid_t owner_;
  std::string path_;
  FileDescriptor lock_;  // shared, while this process uses the directory
};

}  // namespace piccolo::os
