#pragma once

// Path resolution (path_resolution(7)), for all file systems. It takes no time.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "fs/dentry.hpp"

namespace piccolo::posix {

struct ResolveOptions {
  bool follows = true;             // a symbolic link at the end
  std::uint64_t restrictions = 0;  // RESOLVE_BENEATH and the others of openat2(2)
};

// The last name of a path, and its directory.
struct Place {
  Place(DentryPtr in_directory, std::string_view with_name, DentryPtr file)
      : directory(std::move(in_directory)), name(with_name), found(std::move(file)) {}

  DentryPtr directory;
  std::string name;                   // can be "." or "..", and is empty for the root
  DentryPtr found;                    // null if the name is free
  bool has_slash = false;             // at its end
  const Credentials* user = nullptr;  // of the process that has resolved it

  bool is_ordinary() const noexcept { return !name.empty() && name != "." && name != ".."; }
};

// A relative path begins at `start`.
OrErrno<DentryPtr> resolve(const Caller& caller, const DentryPtr& start, std::string_view path,
                           ResolveOptions options = {});
// For calls that create or remove a name. A slash at the end has no effect here.
OrErrno<Place> resolve_place(const Caller& caller, const DentryPtr& start, std::string_view path,
                             ResolveOptions options = {.follows = false});

// Null if the name is free.
OrErrno<DentryPtr> find_child(const Caller& caller, const DentryPtr& directory,
                              std::string_view name);
// The same without the file systems that need a caller.
DentryPtr find_stored_child(const DentryPtr& directory, std::string_view name);

// `access` has R_OK, W_OK and X_OK.
bool permits(const Credentials& user, const Inode& inode, int access) noexcept;
// The same with the mount: 0, -EROFS or -EACCES.
std::int64_t check_access(const Credentials& user, const Dentry& file, int access) noexcept;
// With `any_owner`.
struct stat stored_status(const Inode& inode) noexcept;
dev_t device_of(const Inode& inode) noexcept;

}  // namespace piccolo::posix
