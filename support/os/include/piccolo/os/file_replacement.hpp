#pragma once

// Creates or replaces a file of the real machine atomically. Code that runs in an environment uses
// `AtomicFile` instead.

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::os {

struct ReplacementOptions {
  // Before the umask. By default, a file keeps its permissions, and a new one has 0666.
  std::optional<mode_t> mode = {};
  // Only one writer at a time; another fails with EWOULDBLOCK. The temporary file is `PATH.part`,
  // and one that a killed writer has left is removed. Otherwise it is the first free `PATH.partN`.
  bool is_exclusive = false;
  // If false, nothing is synced, so a power loss can leave a short file. That suits a cache.
  bool is_durable = true;
};

// Writes a temporary file in the same directory, and renames it. Symbolic links are followed and
// stay. All functions throw std::system_error.
class FileReplacement {
 public:
  explicit FileReplacement(const std::string& path, const ReplacementOptions& options = {});
  // Without a `commit`, the old file is unchanged and the temporary one is removed.
  ~FileReplacement();
  FileReplacement(const FileReplacement&) = delete;
  FileReplacement& operator=(const FileReplacement&) = delete;

  // A pipe, a device or an open descriptor, such as /dev/stdout, cannot be replaced. It is written
  // directly.
  bool is_direct() const noexcept { return place_.empty(); }

  void write(std::string_view bytes);  // buffered
  // Afterwards, the content and the name are durable, unless the options say otherwise.
  void commit();

 private:
  void create_numbered(mode_t mode);
  void create_exclusive(mode_t mode);

  std::string place_;      // the path without symbolic links
  std::string temporary_;  // empty if there is none
  bool is_durable_;
  FileDescriptor file_;
  std::string buffer_;
};

}  // namespace piccolo::os
