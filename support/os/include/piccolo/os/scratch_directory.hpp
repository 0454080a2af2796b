#pragma once

// A private temporary directory for files that simulated programs map and execute. Processes that
// are forked after its creation share it.
//
// The owner holds a lock on the directory until it removes it. So other commands can tell a
// directory that is in use from an abandoned one, even if they are in another PID namespace.

#include <sys/types.h>

#include <string>
#include <string_view>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::os {

class ScratchDirectory {
 public:
  static constexpr std::string_view name_prefix = "piccolo-inputs-";

  // An unused one costs nothing.
  ScratchDirectory();
  // Removes the directory, if this is the process that has constructed it. What a killed process
  // has left is removed when another one creates its directory.
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  // Creates it at first use: in $TMPDIR, /tmp, /var/tmp or /dev/shm, whichever is the first that is
  // writable and not mounted `noexec`. Only the owner may make the first call. Throws
  // std::system_error.
  const std::string& path();

 private:
  pid_t owner_;
  std::string path_;
  FileDescriptor lock_;
};

}  // namespace piccolo::os
