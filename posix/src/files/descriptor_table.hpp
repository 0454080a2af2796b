#pragma once

#include <cstddef>
#include <vector>

#include "files/file.hpp"

namespace piccolo::posix {

// The file descriptors of a process.
class DescriptorTable {
 public:
  static constexpr int most_allowed = 1 << 20;  // as `ulimit -Hn` by default
  int most = 1024;                              // and `ulimit -n`

  // Null if the descriptor is not open.
  File* find(int descriptor) const noexcept {
    return is_open(descriptor) ? entries_[static_cast<std::size_t>(descriptor)].file.get()
                               : nullptr;
  }
  FilePtr share(int descriptor) const {
    return entries_.at(static_cast<std::size_t>(descriptor)).file;
  }
  bool is_full() const noexcept;
  std::vector<int> all_open() const;  // ascending
  // The lowest free number from `least` on, or -EMFILE.
  int add(FilePtr file, bool close_on_exec, int least = 0);
  void replace(int descriptor, FilePtr file, bool close_on_exec);
  bool close(int descriptor) noexcept;
  void close_all() noexcept { entries_.clear(); }
  // Closes what is marked for it (execve(2)).
  void close_for_exec() noexcept;

  bool close_on_exec(int descriptor) const noexcept {
    return entries_[static_cast<std::size_t>(descriptor)].close_on_exec;
  }
  void set_close_on_exec(int descriptor, bool close) noexcept {
    entries_[static_cast<std::size_t>(descriptor)].close_on_exec = close;
  }

 private:
  struct Entry {
    FilePtr file;
    bool close_on_exec = false;
  };
  bool is_open(int descriptor) const noexcept {
    return descriptor >= 0 && static_cast<std::size_t>(descriptor) < entries_.size() &&
           entries_[static_cast<std::size_t>(descriptor)].file != nullptr;
  }
  int lowest_free(int least) const noexcept;

  std::vector<Entry> entries_;
};

}  // namespace piccolo::posix
