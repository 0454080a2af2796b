#pragma once

// An inode under one of its names: what a path resolves to. It exists while something uses it, and
// follows renames. So a working directory or an open file always knows its path and its parent.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "fs/inode.hpp"

namespace piccolo::posix {

class Dentry {
 public:
  // Without a parent, the name is the whole text of `path`: "/" or "pipe:[7]".
  Dentry(DentryPtr parent, std::string name, InodePtr inode);
  ~Dentry();
  Dentry(const Dentry&) = delete;
  Dentry& operator=(const Dentry&) = delete;

  // The only one for this name in this directory.
  static DentryPtr of(const DentryPtr& parent, std::string_view name, InodePtr inode);

  Inode& inode() const noexcept { return *inode_; }
  const InodePtr& shared_inode() const noexcept { return inode_; }
  const DentryPtr& parent() const noexcept { return parent_; }
  const std::string& name() const noexcept { return name_; }
  bool is_removed() const noexcept { return is_removed_; }
  // Absolute and without links.
  std::string path() const;
  // As /proc shows it: with " (deleted)" if it was removed.
  std::string link_text() const;
  // Whether it is `other` or below it.
  bool is_within(const Dentry& other) const noexcept;

  void move_to(DentryPtr parent, std::string name) noexcept;
  void remove() noexcept { is_removed_ = true; }

  // The roots of the file systems that are mounted in this directory.
  std::map<std::string, InodePtr, std::less<>> mounts;
  // These are only set in containers. The first two are those of the parent, or of a mount.
  std::uint32_t mount_number = 0;
  bool is_read_only = false;
  bool leads_to_mount = false;

 private:
  DentryPtr parent_;
  std::string name_;
  const InodePtr inode_;
  std::weak_ptr<Dentry> self_;
  bool is_removed_ = false;
};

// What /proc/PID/fd/N stands for: `File::dentry`, or else one that reopens the file.
DentryPtr dentry_of(const FilePtr& file);
// fstat(2).
std::int64_t status_of(const File& file, struct stat& into);

}  // namespace piccolo::posix
