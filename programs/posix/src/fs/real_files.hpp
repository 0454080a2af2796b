#pragma once

// How the files of a base tree appear on a simulated disk. They are only ever read, and only
// regular files and directories are opened.
//
// Programs see their names, types, modes, sizes and content. The rest would differ between two
// copies of the same files, so it is replaced:
//
// * Programs own everything, so that they can write anywhere, whoever runs the simulator. Only the
//   regular files that the distribution has installed in /usr belong to root.
// * An inode number is a hash of the path; below the working directory, of the relative path. Each
//   file that is not a directory has one link.
// * All times are `time_of_old_files`. Installed Python modules and Java archives keep the second
//   of their modification: .pyc files and class data archives have recorded it, and would be stale.
//
// In a container, the files of the image keep their owners and times of modification.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "fs/metadata.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/rooted_tree.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::posix {

// Whether a real path is that of a file which a container has mounted from memory.
inline bool is_real_memfd(std::string_view path) noexcept {
  return path.starts_with("/proc/self/fd/");
}

class RealFiles {
 public:
  // The path is absolute, and has no links.
  RealFiles(os::BaseTreePtr tree, std::string working_directory) noexcept
      : tree_(std::move(tree)), working_directory_(std::move(working_directory)) {}
  // Of the current base tree.
  explicit RealFiles(const Executable::Container& of_container);

  const os::BaseTree& tree() const noexcept { return container_ != nullptr ? *container_ : *tree_; }
  const os::RootedTree* container() const noexcept { return container_.get(); }

  // The names in a real directory. One that the user cannot read has none.
  std::vector<DirectoryEntry> list(const std::string& directory, ino_t its_number) const;
  // Empty if there is no such name.
  std::optional<Metadata> find(const std::string& directory, std::string_view name) const;
  ino_t number_of(const std::string& directory, ino_t its_number, std::string_view name) const;
  os::TreeContent content(const std::string& path) const;

 private:
  void describe_in_container(const os::TreeEntry& real, Metadata& into) const;
  bool has_cache_with_time(const std::string& path) const noexcept;
  bool is_installed(const std::string& path) const noexcept;
  bool is_in_working_directory(const std::string& path) const noexcept;

  os::BaseTreePtr tree_;
  std::string working_directory_;
  std::shared_ptr<const os::RootedTree> container_;  // a view of `tree_`, or null
};

}  // namespace piccolo::posix
