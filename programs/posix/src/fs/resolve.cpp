#include "fs/resolve.hpp"

#include <linux/openat2.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "fs/context.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {
namespace {

constexpr int most_links = 40;

class Walk {
 public:
  Walk(const Caller& caller, const DentryPtr& start, std::uint64_t restrictions) noexcept
      : caller_(caller),
        restrictions_(restrictions),
        root_(has(RESOLVE_BENEATH | RESOLVE_IN_ROOT) ? start : caller.context.root()) {}

  // `slash_follows`: a slash at the end makes it follow a link there.
  OrErrno<Place> to_place(DentryPtr at, std::string_view path, bool follows, bool slash_follows);

 private:
  bool has(std::uint64_t restriction) const noexcept { return (restrictions_ & restriction) != 0; }
  bool may_move(const Dentry& from, const Dentry& to) const {
    return !has(RESOLVE_NO_XDEV) || device_of(from.inode()) == device_of(to.inode());
  }
  OrErrno<DentryPtr> step(const DentryPtr& at, std::string_view name) const;
  OrErrno<Place> follow(const DentryPtr& directory, const Dentry& link);

  const Caller& caller_;
  const std::uint64_t restrictions_;
  const DentryPtr& root_;
  int links_ = 0;
};

// Null if the name is free.
OrErrno<DentryPtr> Walk::step(const DentryPtr& at, std::string_view name) const {
  if (!at->inode().is_directory()) return std::unexpected(-ENOTDIR);
  if (!permits(caller_.context.credentials, at->inode(), X_OK)) return std::unexpected(-EACCES);
  if (name == ".") return at;
  if (name == ".." && at == root_) {
    if (has(RESOLVE_BENEATH)) return std::unexpected(-EXDEV);
    return at;
  }
  OrErrno<DentryPtr> next = name == ".." ? at->parent() : find_child(caller_, at, name);
  if (next && *next != nullptr && !may_move(*at, **next)) return std::unexpected(-EXDEV);
  return next;
}

OrErrno<Place> Walk::follow(const DentryPtr& directory, const Dentry& link) {
  if (++links_ > most_links || has(RESOLVE_NO_SYMLINKS)) return std::unexpected(-ELOOP);
  OrErrno<DentryPtr> target = link.inode().jump(caller_);
  if (!target) return std::unexpected(target.error());
  if (*target == nullptr) {
    const OrErrno<std::string> text = link.inode().read_link(caller_);
    if (!text) return std::unexpected(text.error());
    return to_place(directory, *text, true, true);
  }
  if (has(RESOLVE_NO_MAGICLINKS)) return std::unexpected(-ELOOP);
  if (has(RESOLVE_BENEATH | RESOLVE_IN_ROOT) || !may_move(*directory, **target))
    return std::unexpected(-EXDEV);
  return Place(directory, ".", std::move(*target));
}

OrErrno<Place> Walk::to_place(DentryPtr at, std::string_view path, bool follows,
                              bool slash_follows) {
  const auto skip_slashes = [&path] {
    path.remove_prefix(std::min(path.find_first_not_of('/'), path.size()));
  };
  if (path.empty()) return std::unexpected(-ENOENT);
  if (path.front() == '/') {
    if (has(RESOLVE_BENEATH) || (links_ > 0 && !may_move(*at, *root_)))
      return std::unexpected(-EXDEV);
    at = root_;
    skip_slashes();
    if (path.empty()) return Place(at, "", at);
  }
  for (;;) {
    const std::string_view name = path.substr(0, path.find('/'));
    const bool has_slash = name.size() < path.size();
    path.remove_prefix(name.size());
    skip_slashes();
    OrErrno<DentryPtr> found = step(at, name);
    if (!found) return std::unexpected(found.error());
    const bool is_link = *found != nullptr && (*found)->inode().type() == S_IFLNK;
    if (path.empty()) {
      OrErrno<Place> place = is_link && (follows || (has_slash && slash_follows))
                                 ? follow(at, **found)
                                 : Place(std::move(at), name, std::move(*found));
      if (place && has_slash) place->has_slash = true;
      return place;
    }
    if (is_link) {
      OrErrno<Place> target = follow(at, **found);
      if (!target) return target;
      found = std::move(target->found);
    }
    if (*found == nullptr) return std::unexpected(-ENOENT);
    at = std::move(*found);
  }
}

}  // namespace

OrErrno<DentryPtr> resolve(const Caller& caller, const DentryPtr& start, std::string_view path,
                           ResolveOptions options) {
  OrErrno<Place> place =
      Walk(caller, start, options.restrictions).to_place(start, path, options.follows, true);
  if (!place) return std::unexpected(place.error());
  if (place->found == nullptr) return std::unexpected(-ENOENT);
  if (place->has_slash && !place->found->inode().is_directory()) return std::unexpected(-ENOTDIR);
  return std::move(place->found);
}

OrErrno<Place> resolve_place(const Caller& caller, const DentryPtr& start, std::string_view path,
                             ResolveOptions options) {
  OrErrno<Place> place =
      Walk(caller, start, options.restrictions).to_place(start, path, options.follows, false);
  if (place) place->user = &caller.context.credentials;
  return place;
}

DentryPtr find_stored_child(const DentryPtr& directory, std::string_view name) {
  if (const auto mount = directory->mounts.find(name); mount != directory->mounts.end())
    return Dentry::of(directory, name, mount->second);
  StoredInode* const stored = directory->inode().stored();
  InodePtr found = stored == nullptr ? nullptr : stored->find(name);
  return found == nullptr ? nullptr : Dentry::of(directory, name, std::move(found));
}

OrErrno<DentryPtr> find_child(const Caller& caller, const DentryPtr& directory,
                              std::string_view name) {
  if (name.size() > NAME_MAX) return std::unexpected(-ENAMETOOLONG);
  if (directory->inode().stored() != nullptr || directory->mounts.contains(name))
    return find_stored_child(directory, name);
  OrErrno<InodePtr> found = directory->inode().lookup(caller, name);
  if (found) return Dentry::of(directory, name, std::move(*found));
  if (found.error() == -ENOENT) return DentryPtr();
  return std::unexpected(found.error());
}

struct stat stored_status(const Inode& inode) noexcept {
  struct stat status{};
  inode.status(status);
  return status;
}

bool permits(const Credentials& user, const Inode& inode, int access) noexcept {
  const struct stat status = stored_status(inode);
  if (user.mode_permits(status, access)) return true;
  // Docker mounts /sys and /proc/sys read-only.
  const bool is_setting = status.st_dev == proc_device || status.st_dev == sys_device;
  if (!user.can(CAP_DAC_OVERRIDE) || (is_setting && (access & W_OK) != 0)) return false;
  constexpr mode_t executable = S_IXUSR | S_IXGRP | S_IXOTH;
  return (access & X_OK) == 0 || inode.is_directory() || (status.st_mode & executable) != 0;
}

std::int64_t check_access(const Credentials& user, const Dentry& file, int access) noexcept {
  const Inode& inode = file.inode();
  if (file.is_read_only && (access & W_OK) != 0 &&
      (inode.is_directory() || inode.type() == S_IFREG))
    return -EROFS;
  return permits(user, inode, access) ? 0 : -EACCES;
}

dev_t device_of(const Inode& inode) noexcept { return stored_status(inode).st_dev; }

}  // namespace piccolo::posix
