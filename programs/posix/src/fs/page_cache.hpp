#pragma once

// The content of a regular file, which `read`, `write` and mappings share.
//
// It is in one of three states. An original is a file of the base tree, and is read from there.
// Before it can change, it is copied to the simulated disk. Once it is mapped, it is also in a
// memfd, which the mappings use.
//
// Stores to a mapping are found by comparing the memfd with the disk: before each use of these
// bytes, when the last mapping ends, and from time to time while programs run. They then count as
// writes, so a kill loses none of them, and a power loss can keep or undo each.
//
// Results are at least 0, or a negative error number.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "fs/metadata.hpp"
#include "fs/store.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/os/shared_pages.hpp"

namespace piccolo::posix {

class PageCache {
 public:
  using Extent = HostDisk::Extent;

  PageCache(Store& store, DiskNode& node, Metadata& metadata) noexcept
      : store_(store), node_(node), metadata_(metadata) {}
  ~PageCache();
  PageCache(const PageCache&) = delete;
  PageCache& operator=(const PageCache&) = delete;

  bool is_original() const noexcept {
    // What was written through `Env::storage` hides it, too.
    return !metadata_.origin.path.empty() && !metadata_.origin.is_copied &&
           HostDisk::size(node_) == 0;
  }
  // One of these must succeed before an original is read or changed.
  std::int64_t open_original();
  std::int64_t copy_original();
  // The real file that has the content of an open original.
  const std::string& original_file() const noexcept { return original_file_; }

  std::uint64_t size() const noexcept;
  std::uint64_t used_pages() const noexcept;
  // SEEK_DATA or SEEK_HOLE, within the file.
  std::uint64_t find(std::uint64_t offset, int what);
  // Without an environment, no fault affects it.
  std::int64_t read(Env* env, std::uint64_t offset, std::span<std::byte> into);
  std::int64_t write(Env& env, std::uint64_t offset, std::span<const std::byte> data);
  std::int64_t resize(Env& env, std::uint64_t size);
  std::int64_t punch_hole(Env& env, Extent extent);

  // ---- mappings ----
  // The real file or the memfd.
  std::int64_t host_descriptor();
  // For each mapping that can be written.
  void begin_stores();
  void end_stores();
  bool has_writable_mappings() const noexcept { return writable_mappings_ > 0; }
  void collect_stores(Extent extent = {});
  // A program is about to run.
  void before_stores(Env& env);

 private:
  int memfd() const noexcept { return memfd_ ? memfd_->descriptor() : -1; }
  void collect_all_of(Extent extent);
  void update_memfd(std::uint64_t size_before, Extent changed);

  Store& store_;
  DiskNode& node_;
  Metadata& metadata_;
  os::FileDescriptor original_;
  std::string original_file_;
  std::optional<os::SharedPages> memfd_;
  int writable_mappings_ = 0;
  bool may_have_stores_ = false;
  // The stores that are not collected were made from `since_` on, and before `next_comparison_`.
  std::optional<TimePoint> since_;
  timespec wall_since_{};
  TimePoint next_comparison_;
};

}  // namespace piccolo::posix
