#pragma once

// The pages of a file, for mmap(2) and the loader. `read`, `write` and all shared mappings of the
// file see the same bytes.
//
// Whoever maps them with MAP_SHARED keeps this object for as long as any of that memory exists,
// also in forked processes. Nothing else is needed at munmap, exec or the end of a process. A
// private mapping must not keep it, because a prepared program outlives its world.

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <string>

#include "files/file.hpp"

namespace piccolo::posix {

class FilePages {
 public:
  FilePages() = default;
  virtual ~FilePages() = default;
  FilePages(const FilePages&) = delete;
  FilePages& operator=(const FilePages&) = delete;

  // Call it before mprotect(2) makes a shared mapping writable. 0 or -EACCES.
  virtual std::int64_t allow_stores() = 0;
  // MS_SYNC for these bytes of the file. 0 or a negative error number.
  virtual Task<std::int64_t> sync(Env& env, std::uint64_t offset, std::uint64_t size) = 0;
  // MADV_REMOVE, likewise.
  virtual Task<std::int64_t> punch_hole(Env& env, std::uint64_t offset, std::uint64_t size) = 0;

  // Of the simulator's process, to map it; open while this object exists. It is a file of the real
  // machine, or else a memfd, whose content can change and whose `st_nlink` is 0.
  int host_descriptor = -1;
  // What the simulator can open instead, while this object exists.
  std::string host_path;
  // As the program sees them, in /proc/PID/maps for example. Two mappings are of the same file, and
  // share its futexes, if their numbers are equal.
  std::string path;
  dev_t device = 0;
  ino_t number = 0;
};

}  // namespace piccolo::posix
