#pragma once

// The memory of a run that `fork` does not copy: files that programs have mapped, shared mappings
// and System V segments. Each thread knows all of its own, so that a checkpoint can save them, and
// put them back after a forked process has changed them.

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/os/shared_value.hpp"

namespace piccolo::os {

class SharedPages {
 public:
  // Stands for shared memory that the caller maps by itself. While it exists, nothing can be saved.
  SharedPages();
  // An empty file in memory. If it cannot be created, it is not `valid`, and `errno` says why.
  explicit SharedPages(const char* name);
  ~SharedPages();
  SharedPages(const SharedPages&) = delete;
  SharedPages& operator=(const SharedPages&) = delete;

  bool valid() const noexcept { return file_.valid(); }
  // For reading, writing and mapping. Change the size only with `resize`.
  int descriptor() const noexcept { return file_.get(); }
  std::uint64_t size() const noexcept;
  bool resize(std::uint64_t bytes) const noexcept;

  static std::size_t count() noexcept;  // on this thread
  // Call it before a descriptor, which may be of any file, is mapped with MAP_PRIVATE.
  static void note_private_mapping(int descriptor) noexcept;

 private:
  friend class SavedPages;

  FileDescriptor file_;
  bool is_mapped_privately_ = false;
};

// The content of all `SharedPages` of this thread. They must not change or end in this process
// while this exists. Throws std::system_error.
class SavedPages {
 public:
  // Whether this process continues from a checkpoint, with which it shares private pages, too.
  static bool are_inherited() noexcept;
  // Ends such a process, because that would change its run. The run is repeated from its start.
  [[noreturn]] static void give_up() noexcept;

  static bool can_save() noexcept;
  static std::uint64_t bytes() noexcept;  // that it would save
  SavedPages();
  ~SavedPages();
  SavedPages(const SavedPages&) = delete;
  SavedPages& operator=(const SavedPages&) = delete;

  // False if this process has lost pages. Linux removes the private copies of all processes when a
  // file shrinks, so that cannot be undone.
  bool restore() const;

 private:
  friend class SharedPages;

  struct File {
    const SharedPages* pages = nullptr;
    std::uint64_t size = 0;
    std::vector<std::pair<std::uint64_t, std::string>> data = {};  // by offset; the rest are holes
  };

  std::vector<File> files_;
  SharedValue<bool> has_lost_pages_;
  const SavedPages* earlier_;  // of the process from which this one was forked
};

}  // namespace piccolo::os
