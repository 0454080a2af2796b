#include "fs/shared_volumes.hpp"

#include <filesystem>
#include <map>

#include "files/file_locks.hpp"
#include "fs/stored_inode.hpp"
#include "piccolo/net_sim/detail/world_state.hpp"

namespace piccolo::posix {
namespace {

struct SharedVolumes {
  std::map<std::string, std::shared_ptr<StoredInode>> by_source;
};

}  // namespace

InodePtr shared_volume(Env& env, const std::string& root,
                       const Executable::Container::Mount& mount) {
  std::shared_ptr<void>& state = detail::world_states(env)[typeid(SharedVolumes)];
  if (state == nullptr) state = std::make_shared<SharedVolumes>();
  auto& volumes = static_cast<SharedVolumes*>(state.get())->by_source;
  std::shared_ptr<StoredInode>& top = volumes[mount.source];
  if (top != nullptr && (!top->is_directory() || !top->entries().empty())) return top;

  // Without the other mounts, which only this container has.
  RealFiles files(Executable::Container{root, {mount}});
  const std::filesystem::path path = files.tree().resolve(mount.target).value_or(mount.target);
  Metadata found = files.find(path.parent_path(), path.filename().native()).value();
  if (top == nullptr) {
    const auto store = std::make_shared<Store>(first_shared_device + volumes.size());
    store->shared_locks = std::make_shared<FileLocks>();
    store->real_files = std::move(files);
    const DiskNodePtr node = HostDisk::add_old(*store->disk.root(), "top", S_ISDIR(found.mode),
                                               store->real_files->number_of("", 0, "top"));
    node->state = std::make_shared<Metadata>(std::move(found));
    top = StoredInode::of(store, node);
  } else if (S_ISDIR(found.mode) && top->node->old_entries.empty() &&
             !files.list(path, 0).empty()) {
    top->store->real_files = std::move(files);
    found.inode = top;
    top->metadata = std::move(found);
  }
  return top;
}

}  // namespace piccolo::posix
