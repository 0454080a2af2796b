#pragma once

// What the disk or a tmpfs keeps of a file beside its names and its content.

#include <sys/stat.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "fs/inode.hpp"

namespace piccolo::posix {

// A file of the base tree.
struct Origin {
  std::string path;  // empty if a program has created the file
  mode_t mode = 0;
  std::uint64_t size = 0;  // of a regular file
  uid_t user = any_owner;
  gid_t group = any_owner;
  // In a container: its path in the current base tree, or else the real file with its content.
  std::string source;
  bool is_installed = false;  // by the distribution, or as part of an image
  bool is_copied = false;  // its content is on the simulated disk, because a program may change it
  // Of a directory in the working directory: those that were not looked up yet. Others are not
  // counted, because they differ between machines.
  std::optional<std::uint32_t> unseen_subdirectories;
  // The names that were looked for in a directory. From then on only the disk says what they have.
  std::set<std::string, std::less<>> known_names;
};

struct Metadata {
  mode_t mode = 0;  // with the type
  uid_t user = any_owner;
  gid_t group = any_owner;
  timespec accessed = time_of_old_files;
  timespec modified = time_of_old_files;
  timespec changed = time_of_old_files;
  timespec born = time_of_old_files;
  bool is_modified_set = false;  // to a time that a program has given
  std::string link_target;
  std::map<std::string, std::string, std::less<>> extended;  // xattr(7)
  int seals = F_SEAL_SEAL;                                   // in memory only
  Origin origin;
  std::weak_ptr<StoredInode> inode;
};

// The wall clock of the host.
timespec file_time(Env& env) noexcept;

// What a write or a change of the owner leaves of a mode.
constexpr mode_t without_privileges(mode_t mode) noexcept {
  return mode & ~static_cast<mode_t>((mode & S_IXGRP) != 0 ? S_ISUID | S_ISGID : S_ISUID);
}

constexpr bool is_earlier(const timespec& first, const timespec& second) noexcept {
  return first.tv_sec != second.tv_sec ? first.tv_sec < second.tv_sec
                                       : first.tv_nsec < second.tv_nsec;
}

}  // namespace piccolo::posix
