#include "fs/sync.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "fs/regular_file.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {

Task<std::int64_t> sync_file(Env& env, FilePtr file, bool data_only) {
  const DentryPtr name = file->dentry;
  StoredInode* const inode = name == nullptr ? nullptr : name->inode().stored();
  if (inode == nullptr) co_return -EINVAL;
  const HostDisk::Extent all;
  if (const auto* const regular = dynamic_cast<const RegularFile*>(file.get()))
    co_return co_await sync_extent(env, name, regular->known_failures, all, !data_only);
  if (!inode->is_directory()) co_return -EINVAL;
  const std::string path = disk_path(*name);
  const StorageRequest request = disk_request(StorageRequest::Kind::sync_folder, path);
  const HostDisk::Effect effect = [&](StorageRequest&) {
    return inode->disk().sync_directory(env, *inode->node);
  };
  co_return co_await inode->disk().run(env, request, effect);
}

Task<std::int64_t> sync_extent(Env& env, DentryPtr file, KnownFailures known,
                               HostDisk::Extent extent, bool with_inode) {
  StoredInode& inode = *file->inode().stored();
  if (inode.disk().is_in_memory()) co_return 0;
  // What is stored after the call has begun need not be covered.
  inode.cache.collect_stores(extent);
  const std::string path = disk_path(*file);
  const StorageRequest request = disk_request(StorageRequest::Kind::sync, path);
  const std::uint64_t bytes =
      std::min(HostDisk::unsynced_bytes(*inode.node), extent.end - extent.begin);
  const HostDisk::Effect effect = [&](StorageRequest&) {
    const std::int64_t result = inode.disk().sync_file(env, *inode.node, extent, with_inode);
    if (result < 0 && HostDisk::unsynced_bytes(*inode.node) > 0) ++inode.failed_syncs;
    return std::exchange(*known, inode.failed_syncs) == inode.failed_syncs ? result : -EIO;
  };
  co_return co_await inode.disk().run(env, request, effect, bytes);
}

Task<std::int64_t> sync_store(Env& env, Store* store) {
  for (PageCache* const each : store->mapped_for_writing) each->collect_stores();
  const StorageRequest request = disk_request(StorageRequest::Kind::sync_folder, ".");
  const HostDisk::Effect effect = [&](StorageRequest&) { return store->disk.sync_all(env); };
  co_return co_await store->disk.run(env, request, effect);
}

}  // namespace piccolo::posix
