#pragma once

// The files that a simulated host has before its programs write any. Nothing that decides a run
// reads the real machine in another way, so a tree can be frozen, recorded and replaced.
//
// Paths are absolute, and have no `.`, `..` or symbolic link before their last name.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::os {

// What lstat(2) says.
struct TreeEntry {
  std::uint32_t mode = 0;     // with the type
  std::uint64_t size = 0;     // of a regular file
  std::int64_t modified = 0;  // of a regular file, in seconds since 1970
  std::string link_target = {};
  // Only the files of images have other owners than 0.
  std::uint32_t user = 0;
  std::uint32_t group = 0;

  bool operator==(const TreeEntry&) const = default;
};

struct TreeName {
  std::string name;
  std::uint32_t type = 0;  // the bits S_IFMT of a mode

  bool operator==(const TreeName&) const = default;
};

struct TreeContent {
  int error = 0;           // why the file cannot be opened, as `errno`; then there is nothing else
  std::string file = {};   // the real file that has the content
  std::uint64_t size = 0;  // can differ from that of the entry, if the file has changed since
  std::uint64_t version = 0;  // see `version_of_file`; 0 if `file` cannot change

  bool operator==(const TreeContent&) const = default;
};

// Functions throw std::system_error if the answer would depend on the state of the simulator: for
// lack of descriptors or memory, with ESTALE for a file that has changed while it was in use, or
// with ENOENT if the tree's own copy of a file was removed.
class BaseTree {
 public:
  BaseTree() noexcept;
  BaseTree(const BaseTree&) = delete;
  BaseTree& operator=(const BaseTree&) = delete;
  virtual ~BaseTree() = default;

  virtual std::optional<TreeEntry> find(const std::string& path) const = 0;
  // Sorted by name. A directory that cannot be read is empty.
  virtual std::vector<TreeName> list(const std::string& directory) const = 0;
  virtual std::uint32_t count_subdirectories(const std::string& directory) const;
  // Of a regular file.
  virtual TreeContent content(const std::string& path) const = 0;

  // These three accept any path, and follow symbolic links within the tree. A relative path begins
  // at the working directory of this process.
  std::optional<std::string> resolve(const std::string& path) const;
  std::optional<TreeEntry> status(const std::string& path) const;
  // The first bytes of a regular file.
  std::optional<std::string> read(const std::string& path, std::size_t bytes_max) const;

  // Unique in this process. What a cache has learned from one tree is not valid for another.
  std::uint64_t id() const noexcept { return id_; }

 private:
  std::uint64_t id_;
};

using BaseTreePtr = std::shared_ptr<const BaseTree>;

// The tree of the hosts that this thread creates, and of the processes that it forks. By default,
// that is the machine as it is at each moment.
const BaseTreePtr& current_tree();
// Returns the previous one. Null selects the default.
BaseTreePtr use_tree(BaseTreePtr tree) noexcept;

// Restores the current tree at its end.
class TreeScope {
 public:
  TreeScope() : outer_(current_tree()) {}
  ~TreeScope() { use_tree(std::move(outer_)); }
  TreeScope(const TreeScope&) = delete;
  TreeScope& operator=(const TreeScope&) = delete;

 private:
  BaseTreePtr outer_;
};

std::string path_in(std::string_view directory, std::string_view name);
// Whether the path is this directory, or below it.
bool is_within(std::string_view path, std::string_view directory) noexcept;

}  // namespace piccolo::os
