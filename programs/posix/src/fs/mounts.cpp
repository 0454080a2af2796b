#include "fs/mounts.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>
#include <stdexcept>
#include <string_view>
#include <typeinfo>

#include "fs/context.hpp"
#include "fs/images.hpp"
#include "fs/resolve.hpp"
#include "fs/shared_volumes.hpp"
#include "fs/stored_inode.hpp"
#include "piccolo/net_sim/host_info.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "piccolo/net_sim/program_events.hpp"

namespace piccolo::posix {
namespace {

std::shared_ptr<Mounts> mounts_of_host(Env& env, const Executable& program) {
  use_files_of_host(env, working_folder_of(program.directory, program.container != nullptr));
  std::shared_ptr<void>& state = host_states(env)[typeid(Mounts)];
  if (state == nullptr) state = std::make_shared<Mounts>(env, program);
  auto mounts = std::static_pointer_cast<Mounts>(state);
  const Executable::Container* const first = mounts->container();
  if (first != program.container.get() &&
      (first == nullptr || program.container == nullptr || *first != *program.container))
    throw std::runtime_error("the programs of a host must have the same container");
  return mounts;
}

// Like the mount point of Docker, it is durable from the start.
std::shared_ptr<StoredInode> add_directory(Env& env, const Dentry& parent,
                                           const std::string& name) {
  StoredInode& directory = *parent.inode().stored();
  const bool was_there = directory.node->old_entries.contains(name);
  const DiskNodePtr node =
      was_there || directory.disk().is_in_memory()
          ? directory.disk().create(env, directory.node, name, true, disk_path(parent, name))
          : HostDisk::add_old(
                *directory.node, name, true,
                directory.store->real_files->number_of("", directory.node->number, name));
  auto made = StoredInode::make(env, directory.store, node, S_IFDIR | 0755);
  made->metadata.user = made->metadata.group = 0;
  return made;
}

std::shared_ptr<StoredInode> new_tmpfs(dev_t device, uid_t owner) {
  auto root = StoredInode::root_of(std::make_shared<Store>(device));
  root->metadata.mode = S_IFDIR | S_ISVTX | 0777;
  root->metadata.user = root->metadata.group = owner;
  return root;
}

InodePtr new_file_in(Env& env, StoredInode& directory, const std::string& text) {
  const DiskNodePtr node = directory.disk().create(env, directory.node, "file", false, "");
  directory.disk().add_old_content(*node, std::as_bytes(std::span(text)));
  const auto file = StoredInode::of(directory.store, node);
  file->metadata.user = file->metadata.group = 0;
  return file;
}

// Where /dev/shm is the working directory of the simulator, or has it: its entry on the way there.
std::string_view name_in_shm(std::string_view directory) noexcept {
  constexpr std::string_view shm = "/dev/shm/";
  if (!directory.starts_with(shm)) return {};
  directory.remove_prefix(shm.size());
  return directory.substr(0, directory.find('/'));
}

}  // namespace

Mounts::Mounts(Env& env, const Executable& program)
    : container_(program.container),
      disk_(std::make_shared<Store>(env, container_ != nullptr
                                             ? RealFiles(*container_)
                                             : RealFiles(os::current_tree(), program.directory))),
      memfds_(std::make_shared<Store>(memfd_device)),
      root_(std::make_shared<Dentry>(nullptr, "/", StoredInode::root_of(disk_))),
      first_directory_(program.directory),
      hostname_(host_name(env)) {
  allow_images(disk_);
  if (container_ == nullptr) return;
  if (!container_->hostname.empty()) hostname_ = container_->hostname;
  root_->is_read_only = container_->read_only;
  for (const auto& each : container_->mounts) of_container_.push_back(prepare(env, each));
}

Mounts& Mounts::of(Env& env) {
  return *static_cast<Mounts*>(host_states(env).at(typeid(Mounts)).get());
}

// Nothing is mounted yet, so this finds the files of the disk.
Mount Mounts::prepare(Env& env, const Executable::Container::Mount& wanted) const {
  using Kind = Executable::Container::Mount::Kind;
  Mount mount;
  mount.path = real_files().tree().resolve(wanted.target).value_or(wanted.target);
  mount.is_read_only = wanted.read_only;
  if (wanted.kind == Kind::tmpfs) return mount;
  if (wanted.kind == Kind::shared) {
    mount.root = shared_volume(env, container_->root, wanted);
  } else if (const DentryPtr found = find(mount.path)) {
    mount.root = found->shared_inode();
  } else {
    mount.root = make_directories(env, mount.path)->shared_inode();
  }
  return mount;
}

void Mounts::mount(const std::string& path, InodePtr root) {
  const std::filesystem::path place(path);
  if (DentryPtr directory = find_directory(place.parent_path())) {
    directory->mounts.emplace(place.filename(), std::move(root));
    mount_points_.push_back(std::move(directory));
  }
}

void Mounts::mount_in_container(Env& env, const Mount& mount) {
  const std::filesystem::path place(mount.path);
  const DentryPtr directory = make_directories(env, place.parent_path());
  InodePtr root = mount.root;
  ++last_mount_;
  if (root == nullptr) {
    // Its options would say who may use it, and they are unknown.
    const auto tmpfs =
        new_tmpfs(first_tmpfs_device + last_mount_ % (disk_device - first_tmpfs_device),
                  mount.path == "/dev/shm" ? 0 : any_owner);
    root = mount.text ? new_file_in(env, *tmpfs, *mount.text) : tmpfs;
  }
  directory->mounts.insert_or_assign(place.filename(), root);
  for (Dentry* each = directory.get(); each != nullptr; each = each->parent().get())
    each->leads_to_mount = true;
  const DentryPtr& top =
      mount_points_.emplace_back(Dentry::of(directory, place.filename().native(), root));
  // The files that stay open from an earlier start are in the same mount.
  if (top->mount_number == directory->mount_number) top->mount_number = last_mount_;
  top->is_read_only = mount.is_read_only;
}

void Mounts::mount_all(Env& env, std::vector<Mount> mounts) {
  if (container_ != nullptr) {
    mounts.push_back({"/dev/shm", nullptr});
    mounts.insert(mounts.end(), of_container_.begin(), of_container_.end());
    std::map<std::string_view, const Mount*> by_path;  // parents come first
    for (const Mount& each : mounts) by_path[each.path] = &each;
    const std::vector<DentryPtr> earlier = std::exchange(mount_points_, {});
    for (const auto& [path, each] : by_path) mount_in_container(env, *each);
    return;
  }
  // A working directory in the real /dev/shm stays on the disk.
  const std::string kept_name(name_in_shm(first_directory_));
  const DentryPtr kept = kept_name.empty() ? nullptr : find_directory("/dev/shm/" + kept_name);
  for (const Mount& each : mounts) mount(each.path, each.root);
  mount("/dev/shm", new_tmpfs(shm_device, 0));
  if (kept != nullptr) mount("/dev/shm/" + kept_name, kept->shared_inode());
}

DentryPtr Mounts::find(const std::string& path) const {
  DentryPtr at = root_;
  for (const auto part : std::views::split(path, '/')) {
    if (part.empty()) continue;
    at = at->inode().is_directory() ? find_stored_child(at, std::string_view(part)) : nullptr;
    if (at == nullptr) break;
  }
  return at;
}

DentryPtr Mounts::find_directory(const std::string& path) const {
  DentryPtr found = find(path);
  return found != nullptr && found->inode().is_directory() ? found : nullptr;
}

DentryPtr Mounts::make_directories(Env& env, const std::string& path) const {
  constexpr int links_max = 40;
  DentryPtr at = root_;
  std::string rest = path;
  for (int links = 0; !rest.empty();) {
    const std::string name = rest.substr(0, rest.find('/'));
    rest.erase(0, name.size() + 1);
    if (name == ".." && at != root_) at = DentryPtr(at->parent());
    if (name.empty() || name == "." || name == "..") continue;
    DentryPtr next = find_stored_child(at, name);
    if (next == nullptr && at->inode().stored() != nullptr)
      next = Dentry::of(at, name, add_directory(env, *at, name));
    const StoredInode* const stored = next == nullptr ? nullptr : next->inode().stored();
    if (stored != nullptr && stored->type() == S_IFLNK && ++links <= links_max) {
      if (stored->metadata.link_target.starts_with('/')) at = root_;
      rest.insert(0, stored->metadata.link_target + '/');
    } else if (next != nullptr && next->inode().is_directory()) {
      at = std::move(next);
    } else {
      throw std::runtime_error("cannot create the directory `" + path + "` in its container");
    }
  }
  return at;
}

Store* Mounts::shared_store(dev_t device) const noexcept {
  if (device < first_shared_device) return nullptr;
  for (const Mount& each : of_container_) {
    Store* const store = each.root == nullptr ? nullptr : each.root->stored()->store.get();
    if (store != nullptr && store->device == device) return store;
  }
  return nullptr;
}

bool Mounts::has_files_off_disk() const {
  const auto has_files = [this](const std::string& path) {
    const DentryPtr directory = find_directory(path);
    return directory != nullptr && !directory->inode().stored()->entries().empty();
  };
  return has_files("/dev/shm") || std::ranges::any_of(of_container_, [&](const Mount& each) {
           return each.root == nullptr ? has_files(each.path)
                                       : each.root->stored()->disk().is_in_memory();
         });
}

void Mounts::report_loaded(Env& env, const std::string& path) const {
  const os::RootedTree* const tree = real_files().container();
  if (tree == nullptr) return program_events::loaded(env, path);
  const std::optional<std::string> found = tree->resolve(path);
  const std::string source = found ? tree->path_in_source(*found) : "";
  if (!source.empty()) program_events::loaded(env, source);
}

void Mounts::collect_stores(Env& env) const {
  for (PageCache* const each : disk_->mapped_for_writing) each->before_stores(env);
}

FsContext::FsContext(Env& env, const Executable& program, std::vector<Mount> (*system_mounts)(Env&))
    : mounts_(mounts_of_host(env, program)) {
  const std::string& directory = program.directory;
  if (!mounts_->is_mounted() || program.role != Executable::Role::guest)
    mounts_->mount_all(env, system_mounts(env));
  if (program.container != nullptr) {
    credentials = Credentials::of_container(0, 0, {});
    working_directory = mounts_->make_directories(env, directory);
    return;
  }
  working_directory = mounts_->find_directory(directory);
  if (working_directory == nullptr)
    throw std::runtime_error("its working directory `" + directory + "` does not exist");
}

const DentryPtr& FsContext::root() const noexcept { return mounts_->root(); }

}  // namespace piccolo::posix
