#pragma once

#include <sys/stat.h>

#include <array>
#include <ctime>
#include <optional>

namespace piccolo::posix {

using StatusTimes = std::array<timespec, 3>;  // of access, modification and change

// What chmod(2) and utimensat(2) have set for a file that is not stored, such as a pipe or a
// device.
struct ChangedStatus {
  std::optional<mode_t> mode;
  std::optional<StatusTimes> times;

  void apply_to(struct stat& status) const noexcept {
    if (mode) status.st_mode = (status.st_mode & S_IFMT) | *mode;
    if (!times) return;
    status.st_atim = (*times)[0];
    status.st_mtim = (*times)[1];
    status.st_ctim = (*times)[2];
  }
};

}  // namespace piccolo::posix
