#pragma once

// A storage request as a thread executes it: with copies of all that the program passed. The data
// of a large write is copied one slice at a time, by the thread, so that it does not hold the loop.

#include <sys/types.h>

#include <cstddef>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <utility>

#include "piccolo/core/storage.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::real {

class FileCall {
 public:
  // `folder` is that of all paths; `file` the open file, or -1. Both must stay open until `execute`
  // has returned.
  FileCall(const StorageRequest& request, int folder, int file);

  // On any thread. Blocks. False if a sync must follow, for which it must be called again.
  bool execute() noexcept;
  // On the loop's thread. The program's data is no longer used, so a large write may end early.
  void detach() noexcept;

  // Afterwards: an error, or what the request asked for.
  std::error_code error;
  std::uint64_t number = 0;
  os::FileDescriptor opened;
  std::pair<dev_t, ino_t> inode{};  // of `opened`
  std::vector<FolderEntry> entries;
  // Of `read`: `number` bytes.
  const std::byte* bytes() const noexcept { return bytes_.get(); }

 private:
  void perform();
  int open_file() noexcept;
  void remove() noexcept;
  void list();
  void sync_folder() noexcept;
  void read() noexcept;
  void write() noexcept;
  void write_slice(std::size_t size) noexcept;
  std::size_t copy_next_slice() noexcept;
  void check(int result) noexcept;

  StorageRequest::Kind kind_;
  bool and_sync_;
  OpenMode mode_;
  int folder_;
  int file_;
  std::string path_;
  std::string new_path_;
  std::uint64_t offset_;
  std::size_t size_;
  std::unique_ptr<std::byte[]> bytes_;
  std::mutex mutex_;
  std::span<const std::byte> uncopied_;  // of the program; guarded by mutex_
};

}  // namespace piccolo::real
