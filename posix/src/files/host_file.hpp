#pragma once

// A file of the real machine, which programs can only read. If a program changes it while it is
// open, it shows the copy on the simulated disk.

#include <memory>
#include <string>
#include <utility>

#include "files/disk.hpp"
#include "files/file.hpp"

namespace piccolo::posix {

class HostFile final : public File {
 public:
  // Returns null and an error number if the file cannot be opened.
  static FilePtr open(const Disk& disk, const std::string& path, int flags, int& error);
  ~HostFile() override;

  std::int64_t read(std::span<std::byte> into) override;
  std::int64_t read_at(std::uint64_t offset, std::span<std::byte> into) override;
  std::int64_t seek(std::int64_t offset, int from) override;
  std::int64_t status(struct stat& into) const override;
  int host_descriptor() const noexcept override { return descriptor_; }
  bool can_change_owner() const noexcept override { return true; }
  const std::string& path() const noexcept { return path_; }

 private:
  HostFile(int descriptor, int status_flags, std::string path,
           std::shared_ptr<const OldFiles> old_files) noexcept
      : File(status_flags),
        descriptor_(descriptor),
        path_(std::move(path)),
        old_files_(std::move(old_files)) {}
  const OldFile* copy() const;  // null if there is none

  int descriptor_;
  std::string path_;
  std::shared_ptr<const OldFiles> old_files_;
  std::uint64_t position_ = 0;
};

// Removes from the status of a real file what reading it changes.
inline void hide_access_time(struct stat& status) noexcept { status.st_atim = status.st_mtim; }

}  // namespace piccolo::posix
