#pragma once

// Open files without content: a directory, and any file that was opened with O_PATH.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "fs/dentry.hpp"

namespace piccolo::posix {

class PathFile : public File {
 public:
  PathFile(DentryPtr name, int status_flags) noexcept : File(status_flags) {
    dentry = std::move(name);
  }

  std::int64_t status(struct stat& into) const override { return status_of(*this, into); }
  bool can_change_owner() const noexcept override { return true; }
  bool can_poll() const noexcept override { return false; }
};

// It lists the names that it had when its first one was read. Positions count them.
class DirectoryFile final : public PathFile {
 public:
  using PathFile::PathFile;
  ~DirectoryFile() override;

  // As getdents64(2), or as getdents(2) if `is_old_format`.
  std::int64_t list(const Caller& caller, std::span<std::byte> into, bool is_old_format);

  std::int64_t read(std::span<std::byte> /*into*/) override { return -EISDIR; }
  std::int64_t read_at(std::uint64_t /*offset*/, std::span<std::byte> /*into*/) override {
    return -EISDIR;
  }
  std::int64_t seek(std::int64_t offset, int from) override;

 private:
  std::vector<DirectoryEntry> read_entries(const Caller& caller) const;

  std::vector<DirectoryEntry> entries_;  // empty until the first one is read
  std::uint64_t position_ = 0;
};

}  // namespace piccolo::posix
