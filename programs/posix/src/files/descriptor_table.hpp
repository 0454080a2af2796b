#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "files/file.hpp"

namespace piccolo::posix {

class LockOwner;

// The file descriptors of a process. Closing any descriptor of a file ends the record locks that
// the process has on it.
class DescriptorTable {
 public:
  static constexpr int most_allowed = 1 << 20;  // as `ulimit -Hn` by default
  int most = 1024;                              // and `ulimit -n`

  DescriptorTable() = default;
  // As of fork(2): without the locks.
  DescriptorTable(const DescriptorTable& other)
      : most(other.most), entries_(other.entries_), none_free_below_(other.none_free_below_) {}
  DescriptorTable& operator=(const DescriptorTable&) = delete;

  // Null if the descriptor is not open.
  File* find(int descriptor) const noexcept {
    return is_open(descriptor) ? entries_[static_cast<std::size_t>(descriptor)].file.get()
                               : nullptr;
  }
  FilePtr share(int descriptor) const {
    return entries_.at(static_cast<std::size_t>(descriptor)).file;
  }
  bool is_full() const noexcept;
  int end() const noexcept { return static_cast<int>(entries_.size()); }  // none is open from here
  std::vector<int> all_open() const;                                      // ascending
  // The lowest free number from `least` on, or -EMFILE.
  int add(FilePtr file, bool close_on_exec, int least = 0);
  void replace(int descriptor, FilePtr file, bool close_on_exec);
  bool close(int descriptor) noexcept;
  void close_all() noexcept;
  // Closes what is marked for it (execve(2)).
  void close_for_exec() noexcept;

  bool close_on_exec(int descriptor) const noexcept {
    return entries_[static_cast<std::size_t>(descriptor)].close_on_exec;
  }
  void set_close_on_exec(int descriptor, bool close) noexcept {
    entries_[static_cast<std::size_t>(descriptor)].close_on_exec = close;
  }

  std::shared_ptr<LockOwner> record_locks;  // null before the first one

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
  void release(const FilePtr& file) noexcept;

  std::vector<Entry> entries_;
  int none_free_below_ = 0;
};

}  // namespace piccolo::posix
