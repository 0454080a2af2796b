#pragma once

// The folder of a process on its simulated disk. It outlives the process, and answers as Linux
// does.
//
// Names and attributes change in one order. A power loss keeps the first few of the changes that no
// sync of a folder covered, and each rename in full or not at all, as ext4 and XFS do.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "disk/disk_file.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/net_sim/crash_states.hpp"
#include "piccolo/net_sim/disk_emulation.hpp"
#include "piccolo/net_sim/disk_node.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo {

class Volume {
 public:
  using Node = DiskNode;
  using NodePtr = DiskNodePtr;
  struct Place {
    NodePtr folder;
    std::string name;
    NodePtr node() const;  // null when the name is free
  };
  // One name, before it changed. A rename changes two at once.
  struct Edit {
    Place place;
    NodePtr before;
  };
  struct Change {
    std::vector<Edit> edits;
    NodePtr node;      // that was created, moved or removed, or whose attributes changed
    std::string path;  // its new one, unless it was removed
    ChangeStamp stamp;
    std::function<void(Node&)> undo_attributes;  // if there are no edits

    bool concerns(const Node& folder) const noexcept;
  };
  // In pages. Only `HostDisk` counts them.
  struct Space {
    std::uint64_t used = 0;
    std::uint64_t spare = 0;  // free while a fault has filled the disk
    std::uint64_t inodes = 0;
    std::uint64_t removed = 0;  // of files that `changes_` keeps for a power loss
    bool was_full = false;

    void change(std::uint64_t before, std::uint64_t after) noexcept {
      used = std::max(used + after, before) - before;
      spare = std::max(spare + before, after) - after;
    }
  };

  Volume();
  // The file system of a host. Messages show its paths relative to `working_folder`.
  explicit Volume(std::string_view working_folder);

  // Nothing in a run depends on where the files of a host are, only on their own names.
  bool is_of_host() const noexcept { return working_folder_.has_value(); }
  // For the next change.
  ChangeStamp stamp(TimePoint now) noexcept {
    return {++last_order_, saturating_add(now, write_back_time)};
  }

  // Paths are valid (`StorageJob` sees to that).
  Result<std::shared_ptr<DiskFile>> open(std::string_view path, OpenMode mode, TimePoint now);
  Result<void> rename(std::string_view from, std::string_view to, TimePoint now);
  Result<void> remove(std::string_view path, TimePoint now);
  Result<void> create_folder(std::string_view path, TimePoint now);
  Result<std::vector<FolderEntry>> list(std::string_view path) const;
  Result<void> sync_folder(std::string_view path);
  void sync_names() noexcept;  // of all folders
  void sync_files();
  void make_durable();
  std::optional<KnownFile> look_at(std::string_view path) noexcept;

  // ---- by nodes ----
  const NodePtr& root() const noexcept { return root_; }
  // The name must be free. Without a folder, the node has none.
  NodePtr create(const Place& place, bool is_folder, std::string path, TimePoint now);
  // A null `node` frees the name. A `Change` must have the result.
  static Edit put(const Place& place, NodePtr node);
  void add_change(Change change) { changes_.push_back(std::move(change)); }
  // Commits the journal if it takes much memory, as the kernel may at any time.
  void bound_journal() noexcept;
  void sync_folder(Node& folder);
  // What fsync(2) does beyond fdatasync(2): the attributes become durable, and on ext4 and XFS the
  // last change of the name.
  void sync_inode(Node& node) noexcept;
  // The journal of ext4 and XFS: committing a change commits all earlier ones.
  void commit(std::uint64_t order) noexcept { committed_ = std::max(committed_, order); }

  // No file is open. Only those that match the pattern lose changes.
  void lose_power(Undoing& undoing, std::string_view pattern = {});
  // In one of the files that match and are not empty. Says where; nothing if there is no such file.
  std::optional<std::string> flip_bit(std::uint64_t pick, std::string_view pattern);
  // See `files` in faults.hpp. An empty pattern matches all files.
  bool matches(std::string_view pattern, const std::string& path) const;
  std::string shown(const std::string& path) const;  // for messages

  // ---- images ----
  // Files can be shared if neither volume gets other changes than a power loss.
  enum class SyncedFiles : std::uint8_t { copied, shared };
  // With the changes that are not synced, and without old files that were only looked up.
  std::shared_ptr<Volume> copy(SyncedFiles synced_files) const;
  // Everything outside the `volumes` becomes as in `first`, an earlier copy; null: as on an unused
  // disk. No file is open. Returns the files that had changed, as messages show them.
  std::vector<std::string> revert(const Volume* first, const std::vector<std::string>& volumes);
  std::uint64_t memory() const;
  // Tells the watcher, if there is one, of an operation on the node.
  void report(FileOperation::Kind kind, const Node& node, std::uint64_t offset = 0,
              std::uint64_t bytes = 0) const;
  void report(const Change& change) const;

  Space space;
  const DiskEmulation* emulation = nullptr;
  std::function<void()> collect_stores;
  std::function<void(FileOperation)> watcher;

 private:
  struct NamedFile {
    std::string path;
    const Node* node;
  };

  NodePtr new_node(std::shared_ptr<DiskFile> file);
  Result<NodePtr> folder(std::string_view path) const;
  Result<Place> find(std::string_view path) const;
  static std::error_code complaint_about_rename(const Place& from, const Place& to);
  static bool contains(const Node& folder, const Node* other);
  static void add_files(const Node& folder, const std::string& path, std::vector<NamedFile>& to);
  std::vector<NamedFile> all_files() const;
  std::string shown(const Node& node, std::string_view name) const;
  void count_space();
  void undo_names(Undoing& undoing);
  void undo(Change& change, const Undoing::Cell& cell, Undoing& undoing) const;
  std::string tell_posix_only(const Change& change) const;

  std::optional<std::string> working_folder_;  // with a slash at its end; empty for the root
  std::uint64_t last_number_ = 0;
  NodePtr root_;
  std::vector<Change> changes_;  // that no sync of a folder has covered, oldest first
  std::uint64_t last_order_ = 0;
  std::uint64_t committed_ = 0;
};

}  // namespace piccolo
