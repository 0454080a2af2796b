#pragma once

// A directory of another tree as a tree of its own, with mounts: what a container sees. Symbolic
// links resolve within it, so no path leads to other files of the source.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::os {

class RootedTree final : public BaseTree {
 public:
  // The user and group of the files of a bind mount. Their real owners differ between machines.
  static constexpr std::uint32_t any_owner = UINT32_MAX;

  struct Mount {
    enum class Kind : std::uint8_t {
      of_root,  // the directory that the root has there, even below another mount; else `empty`
      empty,    // a directory
      bind,     // the path `source` of the other tree; an empty directory if it does not exist
      file,     // has the content `source`
    };
    Kind kind = Kind::of_root;
    std::string source = {};
    std::string target = {};        // absolute; it may lead through links, and need not exist
    std::uint32_t permissions = 0;  // of a `file`
  };

  // It does not keep `source`, which must outlive its last use. Of two mounts with the same target,
  // the later one counts. Throws std::runtime_error with the reason if `root` is not a directory,
  // or if a mount is impossible.
  RootedTree(const BaseTreePtr& source, const std::string& root, std::vector<Mount> mounts);

  std::optional<TreeEntry> find(const std::string& path) const override;
  std::vector<TreeName> list(const std::string& directory) const override;
  TreeContent content(const std::string& path) const override;

  // Empty if it is not from the source.
  std::string path_in_source(const std::string& path) const;

 private:
  // What is at a mount point.
  struct Graft {
    TreeEntry entry;
    std::string path = {};  // in the source; empty if it has nothing from there
    FileDescriptor content = {};
  };
  using Grafts = std::map<std::string, Graft, std::less<>>;

  BaseTreePtr source() const;
  Grafts::const_iterator graft_of(std::string_view path) const;
  std::string mount_point(const std::string& target) const;
  Graft graft_for(const Mount& mount, std::string path_in_root) const;

  std::weak_ptr<const BaseTree> source_;
  Grafts grafts_;  // by their paths without links; has "/"
};

}  // namespace piccolo::os
