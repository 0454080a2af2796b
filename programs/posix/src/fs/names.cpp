#include "fs/names.hpp"

#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <utility>

#include "fs/context.hpp"
#include "fs/inotify.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {
namespace {

using RequestKind = StorageRequest::Kind;

constexpr std::uint32_t most_names = 65'000;  // of a file on ext4
constexpr std::size_t longest_target_in_inode = 59;

// The checks have made sure that it is stored.
StoredInode& stored_inode(const DentryPtr& file) noexcept { return *file->inode().stored(); }

// Another call may have changed the name while this one waited for the disk.
void look_again(Place& place) { place.found = find_stored_child(place.directory, place.name); }

std::int64_t check_directory(const Place& place) {
  Inode& directory = place.directory->inode();
  const StoredInode* const stored = directory.stored();
  // Another host can remove a shared directory.
  if (place.directory->is_removed() || (stored != nullptr && stored->node->names == 0))
    return -ENOENT;
  if (const std::int64_t error = check_access(*place.user, *place.directory, W_OK | X_OK))
    return error;
  return stored == nullptr ? -EPERM : 0;
}

bool is_same_mount(const Dentry& one, const Dentry& other) noexcept {
  return one.mount_number == other.mount_number &&
         device_of(one.inode()) == device_of(other.inode());
}

// inode_init_owner()
void give_owner(Metadata& created, const Credentials& user, const Metadata& directory) noexcept {
  if (!user.is_in_container) return;
  created.user = user.user.files;
  created.group = (directory.mode & S_ISGID) != 0 ? directory.group : user.group.files;
  const bool sets_group = !S_ISDIR(created.mode) && (created.mode & S_IXGRP) != 0;
  if (sets_group && !user.is_in_group(created.group) && !user.can(CAP_FSETID))
    created.mode &= ~mode_t{S_ISGID};
}

bool is_mount_point(const Place& place) { return place.directory->mounts.contains(place.name); }

bool has_entries(const DentryPtr& directory) {
  return !directory->mounts.empty() || !stored_inode(directory).entries().empty();
}

StorageRequest creation(bool is_directory, std::string_view path) noexcept {
  StorageRequest request =
      disk_request(is_directory ? RequestKind::create_folder : RequestKind::open, path);
  request.mode = OpenMode::create_new;
  return request;
}

// ---- creating ----

std::int64_t create_now(Env& env, Place& place, mode_t mode, const std::string& target) {
  look_again(place);
  if (const std::int64_t error = check_creation(place, mode & S_IFMT); error < 0) return error;
  StoredInode& directory = stored_inode(place.directory);
  HostDisk& disk = directory.disk();
  if (S_ISREG(mode) && disk.lacks_descriptor(env)) return -EMFILE;
  const bool needs_page = S_ISDIR(mode) || target.size() > longest_target_in_inode;
  if ((needs_page && disk.lacks_page(env)) || disk.lacks_inode(env)) return -ENOSPC;
  if (S_ISDIR(mode)) mode |= directory.metadata.mode & S_ISGID;
  const DiskNodePtr node = disk.create(env, directory.node, place.name, S_ISDIR(mode),
                                       disk_path(*place.directory, place.name));
  const auto created = StoredInode::make(env, directory.store, node, mode);
  created->metadata.link_target = target;
  give_owner(created->metadata, *place.user, directory.metadata);
  directory.note_modification(env);
  place.found = Dentry::of(place.directory, place.name, created);
  report_in_directory(*place.found, IN_CREATE);
  return 0;
}

std::int64_t check_link(const DentryPtr& file, const Place& place) {
  if (place.found != nullptr) return -EEXIST;
  if (place.has_slash || place.directory->is_removed()) return -ENOENT;
  if (place.directory->is_read_only) return -EROFS;
  if (!is_same_mount(*file, *place.directory)) return -EXDEV;
  const StoredInode* const linked = file->inode().stored();
  // As with fs.protected_hardlinks.
  if (linked == nullptr || (!place.user->acts_as_owner(linked->metadata.user) &&
                            !permits(*place.user, *linked, R_OK | W_OK)))
    return -EPERM;
  if (const std::int64_t error = check_directory(place); error < 0) return error;
  if (linked->is_directory()) return -EPERM;
  if (linked->node->names == 0 && !linked->can_get_name) return -ENOENT;
  return linked->node->names >= most_names ? -EMLINK : 0;
}

std::int64_t link_now(Env& env, const DentryPtr& file, Place& place) {
  look_again(place);
  if (const std::int64_t error = check_link(file, place); error < 0) return error;
  StoredInode& directory = stored_inode(place.directory);
  StoredInode& linked = stored_inode(file);
  const std::array names{HostDisk::NewName{directory.node, place.name, linked.node}};
  directory.disk().change_names(env, names, linked.node, disk_path(*place.directory, place.name));
  directory.note_modification(env);
  linked.metadata.changed = directory.metadata.changed;
  linked.can_get_name = false;
  report_to_inode(linked, IN_ATTRIB);
  report_in_directory(*Dentry::of(place.directory, place.name, file->shared_inode()), IN_CREATE);
  return 0;
}

// ---- removing ----

// Whether the name can be removed or replaced, by a call that expects this type.
std::int64_t check_victim(const Place& place, bool is_directory) {
  if (const std::int64_t error = check_directory(place); error < 0) return error;
  const Metadata& directory = stored_inode(place.directory).metadata;
  if ((directory.mode & S_ISVTX) != 0 && !place.user->is_owner(directory.user) &&
      !place.user->acts_as_owner(stored_status(place.found->inode()).st_uid))
    return -EPERM;
  if (place.found->inode().is_directory() != is_directory) return is_directory ? -ENOTDIR : -EISDIR;
  return is_mount_point(place) ? -EBUSY : 0;
}

std::int64_t check_removal(const Place& place, bool is_directory) {
  if (!place.is_ordinary()) {
    if (!is_directory) return -EISDIR;
    return place.name.empty() ? -EBUSY : place.name == "." ? -EINVAL : -ENOTEMPTY;
  }
  if (place.found == nullptr) return -ENOENT;
  if (place.has_slash && !is_directory)
    return place.found->inode().is_directory() ? -EISDIR : -ENOTDIR;
  if (const std::int64_t error = check_victim(place, is_directory); error < 0) return error;
  return is_directory && has_entries(place.found) ? -ENOTEMPTY : 0;
}

void note_removal(Env& env, const DentryPtr& removed) {
  removed->remove();
  stored_inode(removed).metadata.changed = file_time(env);
  if (!removed->inode().is_directory()) report_to_inode(removed->inode(), IN_ATTRIB);
}

// ---- renaming ----

bool is_same_file(const Place& from, const Place& to) noexcept {
  return to.found != nullptr && &from.found->inode() == &to.found->inode();
}

std::int64_t check_rename_paths(const Place& from, const Place& to, unsigned flags) {
  const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
  if (!is_same_mount(*from.directory, *to.directory)) return -EXDEV;
  if (!from.is_ordinary()) return -EBUSY;
  if (!to.is_ordinary()) return (flags & RENAME_NOREPLACE) != 0 ? -EEXIST : -EBUSY;
  if (from.found == nullptr) return -ENOENT;
  if (to.found != nullptr && (flags & RENAME_NOREPLACE) != 0) return -EEXIST;
  if (exchanges && to.found == nullptr) return -ENOENT;
  if (exchanges && to.has_slash && !to.found->inode().is_directory()) return -ENOTDIR;
  if (!from.found->inode().is_directory() && (from.has_slash || (to.has_slash && !exchanges)))
    return -ENOTDIR;
  if (to.directory->is_within(*from.found)) return -EINVAL;
  if (to.found != nullptr && from.directory->is_within(*to.found))
    return exchanges ? -EINVAL : -ENOTEMPTY;
  return 0;
}

std::int64_t check_rename(const Place& from, const Place& to, unsigned flags) {
  if (const std::int64_t error = check_rename_paths(from, to, flags); error < 0) return error;
  if (is_same_file(from, to)) return 0;
  const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
  const bool moves_directory = from.found->inode().is_directory();
  const bool replaces_directory = to.found != nullptr && to.found->inode().is_directory();
  if (const std::int64_t error = check_victim(from, moves_directory); error < 0) return error;
  const std::int64_t error =
      to.found == nullptr ? check_directory(to)
                          : check_victim(to, exchanges ? replaces_directory : moves_directory);
  if (error < 0) return error;
  // The mounts could not follow. Docker's overlayfs refuses to move these directories, too.
  if (from.found->leads_to_mount || (exchanges && to.found->leads_to_mount)) return -EXDEV;
  if (from.directory != to.directory) {  // ".." changes
    if (moves_directory && !permits(*from.user, from.found->inode(), W_OK)) return -EACCES;
    if (exchanges && replaces_directory && !permits(*to.user, to.found->inode(), W_OK))
      return -EACCES;
  }
  return replaces_directory && !exchanges && has_entries(to.found) ? -ENOTEMPTY : 0;
}

void note_move(Env& env, const Place& from, const Place& to) {
  StoredInode& moved = stored_inode(from.found);
  const std::uint32_t cookie = ++moved.store->renames;
  moved.metadata.changed = file_time(env);
  stored_inode(from.directory).note_modification(env);
  stored_inode(to.directory).note_modification(env);
  report_in_directory(*from.found, IN_MOVED_FROM, cookie);
  from.found->move_to(to.directory, to.name);
  report_in_directory(*from.found, IN_MOVED_TO, cookie);
  report_to_inode(moved, IN_MOVE_SELF);
}

std::int64_t rename_now(Env& env, Place& from, Place& to, unsigned flags) {
  look_again(from);
  look_again(to);
  if (const std::int64_t error = check_rename(from, to, flags); error < 0) return error;
  if (is_same_file(from, to)) return 0;
  const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
  const StoredInode& moved = stored_inode(from.found);
  const std::array names{HostDisk::NewName{stored_inode(to.directory).node, to.name, moved.node},
                         HostDisk::NewName{stored_inode(from.directory).node, from.name,
                                           exchanges ? stored_inode(to.found).node : nullptr}};
  moved.disk().change_names(env, names, moved.node, disk_path(*to.directory, to.name));
  note_move(env, from, to);
  if (exchanges) {
    note_move(env, to, from);
  } else if (to.found != nullptr) {
    note_removal(env, to.found);
  }
  return 0;
}

}  // namespace

std::int64_t check_creation(const Place& place, mode_t type) {
  if (place.found != nullptr) return -EEXIST;
  if (place.has_slash && type != S_IFDIR) return -ENOENT;
  if (device_of(place.directory->inode()) == proc_device) return -ENOENT;
  return check_directory(place);
}

Task<std::int64_t> create_file(Env& env, Place* place, mode_t mode, std::string target) {
  if (const std::int64_t error = check_creation(*place, mode & S_IFMT); error < 0) co_return error;
  const std::string path = disk_path(*place->directory, place->name);
  const HostDisk& disk = stored_inode(place->directory).disk();
  const StorageRequest request = creation(S_ISDIR(mode), path);
  const HostDisk::Effect effect = [&](StorageRequest&) {
    return create_now(env, *place, mode, target);
  };
  co_return co_await disk.run(env, request, effect);
}

DentryPtr create_unnamed(const Caller& caller, const std::shared_ptr<Store>& store,
                         const DentryPtr& directory, mode_t mode, std::string label) {
  Env& env = caller.env;
  const DiskNodePtr node = store->disk.create(env, nullptr, "", false, "");
  if (label.empty()) label = "#" + std::to_string(node->number);
  auto made = std::make_shared<Dentry>(directory, std::move(label),
                                       StoredInode::make(env, store, node, S_IFREG | mode));
  give_owner(stored_inode(made).metadata, caller.context.credentials,
             stored_inode(directory).metadata);
  made->is_read_only = false;  // a memfd
  made->remove();
  return made;
}

Task<std::int64_t> link_file(Env& env, DentryPtr file, Place place) {
  if (const std::int64_t error = check_link(file, place); error < 0) co_return error;
  const std::string path = disk_path(*place.directory, place.name);
  const HostDisk& disk = stored_inode(file).disk();
  const StorageRequest request = creation(false, path);
  const HostDisk::Effect effect = [&](StorageRequest&) { return link_now(env, file, place); };
  co_return co_await disk.run(env, request, effect);
}

std::int64_t remove_now(Env& env, Place& place, bool is_directory) {
  look_again(place);
  if (const std::int64_t error = check_removal(place, is_directory); error < 0) return error;
  StoredInode& directory = stored_inode(place.directory);
  const std::array names{HostDisk::NewName{directory.node, place.name, nullptr}};
  directory.disk().change_names(env, names, stored_inode(place.found).node,
                                disk_path(*place.found));
  directory.note_modification(env);
  note_removal(env, place.found);
  place.found.reset();  // IN_DELETE_SELF comes first
  report_name(directory, place.name, IN_DELETE | (is_directory ? IN_ISDIR : 0U));
  return 0;
}

Task<std::int64_t> remove_name(Env& env, Place place, bool is_directory) {
  if (const std::int64_t error = check_removal(place, is_directory); error < 0) co_return error;
  const std::string path = disk_path(*place.found);
  const HostDisk& disk = stored_inode(place.directory).disk();
  const StorageRequest request = disk_request(RequestKind::remove, path);
  const HostDisk::Effect effect = [&](StorageRequest&) {
    return remove_now(env, place, is_directory);
  };
  co_return co_await disk.run(env, request, effect);
}

Task<std::int64_t> rename_file(Env& env, Place from, Place to, unsigned flags) {
  if (const std::int64_t error = check_rename(from, to, flags); error < 0) co_return error;
  if (is_same_file(from, to)) co_return 0;
  const std::string old_path = disk_path(*from.found);
  const std::string new_path = disk_path(*to.directory, to.name);
  const HostDisk& disk = stored_inode(from.directory).disk();
  StorageRequest request = disk_request(RequestKind::rename, old_path);
  request.new_path = new_path;
  const HostDisk::Effect effect = [&](StorageRequest&) { return rename_now(env, from, to, flags); };
  co_return co_await disk.run(env, request, effect);
}

}  // namespace piccolo::posix
