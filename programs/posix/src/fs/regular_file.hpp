#pragma once

// An open regular file on the disk or in a tmpfs.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "fs/stored_inode.hpp"
#include "fs/sync.hpp"

namespace piccolo::posix {

class RegularFile final : public File {
 public:
  // An original must have been opened or, for writing, copied (`PageCache`). `is_linking`: the
  // program is being linked. A prepared program skips that, so the use of an original then causes
  // no events of inotify(7), and no fault affects it.
  RegularFile(DentryPtr name, int status_flags, bool is_linking = false);
  ~RegularFile() override;

  std::int64_t read(std::span<std::byte> into) override;
  std::int64_t read_at(std::uint64_t offset, std::span<std::byte> into) override;
  std::int64_t seek(std::int64_t offset, int from) override;
  std::int64_t unread_bytes() override;
  std::int64_t status(struct stat& into) const override { return status_of(*this, into); }
  std::int64_t ioctl(const Ioctl& request) override;
  bool can_change_owner() const noexcept override { return true; }
  bool can_poll() const noexcept override { return false; }
  std::int64_t seals() const override;
  std::int64_t add_seals(int added) override;

  bool is_stored() const noexcept override;
  Task<std::int64_t> load(Env& env, std::span<std::byte> into,
                          std::optional<std::uint64_t> offset) override;
  Task<std::int64_t> store(Env& env, std::span<const std::byte> data,
                           StoreOptions options) override;
  OrErrno<std::shared_ptr<FilePages>> map(bool is_shared, bool is_writable) override;

  bool is_for_writing() const noexcept;

  const KnownFailures known_failures;
  std::shared_ptr<void> in_use;  // see `count_file_in_use`

 private:
  bool is_misaligned(std::uint64_t offset, std::size_t bytes) const noexcept;
  std::int64_t load_now(Env* env, std::span<std::byte> into, std::optional<std::uint64_t> offset);
  std::int64_t store_now(Env& env, StorageRequest& request, const StoreOptions& options);
  const std::string& path();
  void report_use(std::uint32_t events) const;

  StoredInode& inode_;
  const bool is_of_linker_;
  const bool can_fail_;  // as an original
  std::uint64_t position_ = 0;
  std::string path_;  // for messages
};

// ---- changes of a regular file that is not an original; 0 or a negative error number ----

Task<std::int64_t> truncate_file(Env& env, DentryPtr file, std::uint64_t size);
// `mode` has FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE or FALLOC_FL_ZERO_RANGE.
Task<std::int64_t> allocate_file(Env& env, DentryPtr file, int mode, HostDisk::Extent extent);

}  // namespace piccolo::posix
