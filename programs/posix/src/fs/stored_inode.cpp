#include "fs/stored_inode.hpp"

#include <algorithm>
#include <utility>

#include "files/times.hpp"

namespace piccolo::posix {
namespace {

// A node has none if it was created through `Env::storage`.
Metadata& metadata_of(DiskNode& node) {
  if (node.state == nullptr) {
    const auto made = std::make_shared<Metadata>();
    made->mode = node.file == nullptr ? S_IFDIR | 0755 : S_IFREG | 0644;
    node.state = made;
  }
  return *static_cast<Metadata*>(node.state.get());
}

}  // namespace

timespec file_time(Env& env) noexcept {
  return to_timespec(env.clock.wall_now().time_since_epoch());
}

StoredInode::StoredInode(std::shared_ptr<Store> in_store, DiskNodePtr of_node)
    : Inode(metadata_of(*of_node).mode),
      store(std::move(in_store)),
      node(std::move(of_node)),
      metadata(metadata_of(*node)),
      cache(*store, *node, metadata) {}

StoredInode::~StoredInode() {
  if (node->names == 0) disk().release(*node);
}

std::shared_ptr<StoredInode> StoredInode::of(const std::shared_ptr<Store>& in_store,
                                             DiskNodePtr of_node) {
  std::weak_ptr<StoredInode>& known = metadata_of(*of_node).inode;
  std::shared_ptr<StoredInode> inode = known.lock();
  if (inode == nullptr) known = inode = std::make_shared<StoredInode>(in_store, std::move(of_node));
  return inode;
}

std::shared_ptr<StoredInode> StoredInode::root_of(const std::shared_ptr<Store>& in_store) {
  const DiskNodePtr& root = in_store->disk.root();
  if (root->state == nullptr && in_store->real_files) {
    Metadata& made = metadata_of(*root);
    made.origin.path = "/";
    if (in_store->real_files->container() != nullptr) made.user = made.group = 0;
  }
  return of(in_store, root);
}

std::shared_ptr<StoredInode> StoredInode::make(Env& env, const std::shared_ptr<Store>& in_store,
                                               DiskNodePtr of_node, mode_t mode) {
  Metadata& made = metadata_of(*of_node);
  made.mode = mode;
  made.accessed = made.modified = made.changed = made.born = file_time(env);
  return of(in_store, std::move(of_node));
}

void StoredInode::status(struct stat& into) const {
  constexpr std::uint64_t page = HostDisk::page_bytes;
  into = {};
  into.st_dev = store->device;
  into.st_ino = node->number;
  into.st_mode = metadata.mode;
  into.st_nlink = node->names;
  into.st_uid = metadata.user;
  into.st_gid = metadata.group;
  into.st_blksize = page;
  into.st_atim = metadata.accessed;
  into.st_mtim = metadata.modified;
  into.st_ctim = metadata.changed;
  std::uint64_t pages = 0;
  if (is_directory()) {
    // 1 says that subdirectories are not counted, as on ext4 when there are too many.
    const Origin& origin = metadata.origin;
    if (node->names > 0 && (origin.path.empty() || origin.unseen_subdirectories))
      into.st_nlink = 2 + node->subdirectories + origin.unseen_subdirectories.value_or(0);
    into.st_size = page;
    pages = 1;
  } else if (type() == S_IFLNK) {
    into.st_size = static_cast<off_t>(metadata.link_target.size());
  } else if (type() == S_IFREG) {
    into.st_size = static_cast<off_t>(cache.size());
    pages = cache.used_pages();
  }
  into.st_blocks = static_cast<blkcnt_t>(pages * (page / 512));
}

std::shared_ptr<StoredInode> StoredInode::find(std::string_view name) {
  Origin& origin = metadata.origin;
  const auto entry = node->entries.find(name);
  DiskNodePtr found = entry == node->entries.end() ? nullptr : entry->second;
  if (found != nullptr && found->state != nullptr) return of(store, std::move(found));
  if (store->real_files && !origin.path.empty() && !origin.known_names.contains(name)) {
    origin.known_names.emplace(name);
    if (std::optional<Metadata> real = store->real_files->find(origin.path, name)) {
      const bool is_real_directory = S_ISDIR(real->mode);
      // A directory of `Env::storage` also has the real files, and any other file hides them.
      if (found != nullptr && (found->file != nullptr || !is_real_directory))
        return of(store, std::move(found));
      if (found == nullptr) {
        found = HostDisk::add_old(*node, name, is_real_directory,
                                  store->real_files->number_of(origin.path, node->number, name));
      }
      if (is_real_directory && origin.unseen_subdirectories > 0U) --*origin.unseen_subdirectories;
      found->state = std::make_shared<Metadata>(std::move(*real));
    }
  }
  return found == nullptr ? nullptr : of(store, std::move(found));
}

OrErrno<InodePtr> StoredInode::lookup(const Caller& /*caller*/, std::string_view name) {
  InodePtr found = find(name);
  if (found == nullptr) return std::unexpected(-ENOENT);
  return found;
}

std::vector<DirectoryEntry> StoredInode::entries() {
  const Origin& origin = metadata.origin;
  std::vector<DirectoryEntry> all;
  if (store->real_files && !origin.path.empty())
    all = store->real_files->list(origin.path, node->number);
  std::erase_if(all, [&](const DirectoryEntry& each) {
    return origin.known_names.contains(each.name) || node->entries.contains(each.name);
  });
  for (const auto& [name, child] : node->entries) {
    if (child->state == nullptr) find(name);
    all.push_back({name, child->number, metadata_of(*child).mode & S_IFMT});
  }
  std::ranges::sort(all, {}, &DirectoryEntry::name);
  return all;
}

OrErrno<std::string> StoredInode::read_link(const Caller& /*caller*/) {
  if (type() != S_IFLNK) return std::unexpected(-EINVAL);
  return metadata.link_target;
}

void StoredInode::note_modification(Env& env) noexcept {
  metadata.modified = metadata.changed = file_time(env);
  metadata.is_modified_set = false;
}

void StoredInode::note_access(Env& env) noexcept {
  if (!metadata.origin.path.empty() && !metadata.origin.is_copied) return;
  if (!is_earlier(metadata.modified, metadata.accessed) ||
      !is_earlier(metadata.changed, metadata.accessed)) {
    metadata.accessed = file_time(env);
  }
}

std::string disk_path(const Dentry& file) {
  return file.parent() == nullptr ? "." : file.path().substr(1);
}

std::string disk_path(const Dentry& directory, std::string_view name) {
  if (directory.parent() == nullptr) return std::string(name);
  return disk_path(directory).append("/").append(name);
}

StorageRequest disk_request(StorageRequest::Kind kind, std::string_view path) noexcept {
  StorageRequest request;
  request.kind = kind;
  request.path = path;
  return request;
}

}  // namespace piccolo::posix
