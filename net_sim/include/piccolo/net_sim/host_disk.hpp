#pragma once

// For emulations of an operating system: the disk of a host, by inodes instead of paths. It has the
// files that `use_files_of_host` gives to `Env::storage`, with the same faults and the same
// outcomes of a power loss.
//
// Its functions take effect at once. `run` gives an operation its time and its place in the trace.
// Results are at least 0, or a negative error number. Paths are only for messages, and have no
// leading slash.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/net_sim/disk_node.hpp"

namespace piccolo {

struct DiskEmulation;
class Volume;

class HostDisk {
 public:
  static constexpr std::uint64_t page_bytes = 4096;

  // Bytes of a file.
  struct Extent {
    std::uint64_t begin = 0;
    std::uint64_t end = file_size_max;
  };
  // A name, and what it is going to have. Null frees it.
  struct NewName {
    DiskNodePtr directory;
    std::string_view name;
    DiskNodePtr node;
  };
  // It may set the offset of the request, for the trace.
  using Effect = std::function<std::int64_t(StorageRequest&)>;

  // The process must have called `use_files_of_host`.
  explicit HostDisk(Env& env);
  // A new file system in memory, which takes no time and has no faults.
  HostDisk();
  bool is_in_memory() const noexcept { return is_in_memory_; }

  // See disk_image.hpp. The emulation must last for good.
  void allow_images(const DiskEmulation& emulation, std::function<void()> collect_stores);

  // Calls `effect` after the time that the disk takes, and returns its result. A sync has to write
  // `unsynced_bytes`. If the process is killed before, the effect may still be called, with a part
  // of the request's data.
  Task<std::int64_t> run(Env& env, StorageRequest request, Effect effect,
                         std::uint64_t unsynced_bytes = 0) const;
  // The time of the world, which no fault of a clock affects.
  static TimePoint now(Env& env) noexcept;

  // ---- names and attributes: a power loss keeps the first few of their changes ----
  const DiskNodePtr& root() const noexcept;
  // Without a directory, the node has no name.
  DiskNodePtr create(Env& env, const DiskNodePtr& directory, std::string_view name,
                     bool is_directory, std::string path);
  // All of them or none survive. `node` is the one that was linked, moved or removed.
  void change_names(Env& env, std::span<const NewName> names, const DiskNodePtr& node,
                    std::string path);
  // The caller has changed `DiskNode::state`; a power loss may call `undo`.
  void change_attributes(Env& env, const DiskNodePtr& node, std::string path,
                         std::function<void()> undo);
  // The same for a disk that allows images: `undo` gets the node, or its copy in an image.
  void change_attributes(Env& env, const DiskNodePtr& node, std::string path,
                         std::function<void(DiskNode&)> undo);
  // These add what was on the disk before the run. It is durable, and no fault affects it.
  static DiskNodePtr add_old(DiskNode& directory, std::string_view name, bool is_directory,
                             std::uint64_t number);
  void add_old_content(DiskNode& node, std::span<const std::byte> content);

  // ---- content ----
  static std::uint64_t size(const DiskNode& node) noexcept;
  static std::uint64_t unsynced_bytes(const DiskNode& node) noexcept;
  // As SEEK_DATA and SEEK_HOLE. The size of the file if there is none.
  static std::uint64_t next_data(const DiskNode& node, std::uint64_t offset) noexcept;
  static std::uint64_t next_hole(const DiskNode& node, std::uint64_t offset) noexcept;
  // No fault affects it.
  static std::size_t peek(const DiskNode& node, std::uint64_t offset, std::span<std::byte> into);
  std::int64_t read(Env& env, const DiskNode& node, std::uint64_t offset,
                    std::span<std::byte> into) const;
  // On a full disk, it ends at the first page that has no space.
  std::int64_t write(Env& env, DiskNode& node, std::uint64_t offset,
                     std::span<const std::byte> data);
  // What a mapping of the file has had since the time `since`. Writes the bytes that differ, and
  // returns whether there are any. No fault affects it.
  bool write_changes(DiskNode& node, std::uint64_t offset, std::span<const std::byte> data,
                     TimePoint since);
  std::int64_t resize(Env& env, DiskNode& node, std::uint64_t size);
  // These two keep the size.
  std::int64_t reserve(Env& env, DiskNode& node, Extent extent);
  std::int64_t punch_hole(Env& env, DiskNode& node, Extent extent);

  // ---- syncs ----
  // As fdatasync(2), for the pages of the extent. `with_inode`: as fsync(2).
  std::int64_t sync_file(Env& env, DiskNode& node, Extent extent, bool with_inode);
  std::int64_t sync_directory(Env& env, DiskNode& node);
  std::int64_t sync_all(Env& env);

  // ---- space ----
  static std::uint64_t used_pages(const DiskNode& node) noexcept;
  // The host's `disk_size`, or in memory half of its `memory`. There is an inode for 4 pages.
  std::uint64_t all_pages(Env& env) const noexcept;
  std::uint64_t all_pages() const noexcept;  // with the default limits
  std::uint64_t free_inodes(Env& env) const noexcept;
  bool lacks_inode(Env& env) const;
  std::uint64_t free_pages(Env& env) const noexcept;
  // The file has no name and is no longer open.
  void release(const DiskNode& node) noexcept;

  // ---- whether a fault makes an operation fail now; this counts as observed ----
  bool lacks_page(Env& env) const noexcept;
  bool fails_reads(Env& env) const noexcept;
  bool lacks_descriptor(Env& env) const noexcept;

 private:
  bool fails_writes(Env& env) const noexcept;
  bool fails_syncs(Env& env) const noexcept;
  bool ignores_syncs(Env& env) const noexcept;
  void report_full(Env& env) const;
  void changed(DiskFile& file, std::uint64_t pages_before);

  std::shared_ptr<Volume> volume_;
  bool is_in_memory_ = false;
};

}  // namespace piccolo
