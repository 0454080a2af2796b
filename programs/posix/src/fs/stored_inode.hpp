#pragma once

// An inode of a file system that programs can change. It exists while something uses it; its node
// and its metadata last as long as the disk.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "fs/dentry.hpp"
#include "fs/metadata.hpp"
#include "fs/page_cache.hpp"
#include "fs/store.hpp"

namespace piccolo::posix {

class StoredInode final : public Inode {
 public:
  // The only one for this node.
  static std::shared_ptr<StoredInode> of(const std::shared_ptr<Store>& in_store,
                                         DiskNodePtr of_node);
  static std::shared_ptr<StoredInode> root_of(const std::shared_ptr<Store>& in_store);
  // Gives a new node its metadata.
  static std::shared_ptr<StoredInode> make(Env& env, const std::shared_ptr<Store>& in_store,
                                           DiskNodePtr of_node, mode_t mode);
  StoredInode(std::shared_ptr<Store> in_store, DiskNodePtr of_node);  // use `of`
  ~StoredInode() override;

  void status(struct stat& into) const override;
  OrErrno<InodePtr> lookup(const Caller& caller, std::string_view name) override;
  std::vector<DirectoryEntry> list(const Caller& /*caller*/) override { return entries(); }
  OrErrno<std::string> read_link(const Caller& caller) override;
  StoredInode* stored() noexcept override { return this; }

  // ---- directories ----
  std::shared_ptr<StoredInode> find(std::string_view name);  // null if the name is free
  std::vector<DirectoryEntry> entries();                     // sorted by name

  // For a change of the content, or of a directory's names.
  void note_modification(Env& env) noexcept;
  // As with the mount option relatime. Reading a file of the real machine leaves no trace, because
  // a prepared program does not read its libraries again.
  void note_access(Env& env) noexcept;
  HostDisk& disk() const noexcept { return store->disk; }

  const std::shared_ptr<Store> store;
  const DiskNodePtr node;
  Metadata& metadata;
  PageCache cache;  // of a regular file
  // These exclude each other (ETXTBSY).
  int writers = 0;
  int executors = 0;
  std::uint32_t failed_syncs = 0;  // that gave up pages
  bool can_get_name = false;       // it has none yet (O_TMPFILE)
};

// For messages of the disk, and its trace.
std::string disk_path(const Dentry& file);
std::string disk_path(const Dentry& directory, std::string_view name);
// Describes an operation to the disk. The path must outlive it.
StorageRequest disk_request(StorageRequest::Kind kind, std::string_view path) noexcept;

}  // namespace piccolo::posix
