#include "fs/images.hpp"

#include <string>

#include "fs/page_cache.hpp"
#include "machine/processor.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/detail/packed_image.hpp"
#include "piccolo/net_sim/disk_emulation.hpp"
#include "piccolo/posix/container.hpp"
#include "piccolo/posix/detail/packed_image.hpp"

namespace piccolo::posix {
namespace {

const Metadata& metadata_in(const DiskNode& node) noexcept {
  return *static_cast<const Metadata*>(node.state.get());
}

FileAttributes attributes_for_image(const DiskNode& node) {
  const Metadata& metadata = metadata_in(node);
  const Origin& origin = metadata.origin;
  FileAttributes attributes{metadata.mode, metadata.link_target,
                            origin.source.empty() ? origin.path : origin.source, origin.size};
  std::uint64_t& hash = attributes.hash_of_rest;
  for (const auto& [name, value] : metadata.extended)
    hash = mix(mix(hash, site_hash(name)), site_hash(value));
  if (metadata.user != origin.user || metadata.group != origin.group)
    hash = mix(mix(hash + 1, metadata.user), metadata.group);
  if (metadata.is_modified_set) {
    hash = mix(hash, static_cast<std::uint64_t>(metadata.modified.tv_sec));
    hash = mix(hash, static_cast<std::uint64_t>(metadata.modified.tv_nsec));
  }
  attributes.is_as_on_real_machine = metadata.mode == origin.mode && hash == 0;
  return attributes;
}

bool has_status_changed(const DiskNode& node) {
  const timespec& changed = metadata_in(node).changed;
  return is_earlier(changed, time_of_old_files) || is_earlier(time_of_old_files, changed);
}

std::shared_ptr<void> copy_metadata(const DiskNode& node, const DiskNode& copy) {
  auto metadata = std::make_shared<Metadata>(metadata_in(node));
  metadata->inode.reset();
  Origin& origin = metadata->origin;
  std::erase_if(origin.known_names, [&copy](const std::string& name) {
    return !copy.entries.contains(name) && !copy.old_entries.contains(name);
  });
  if (origin.unseen_subdirectories)
    *origin.unseen_subdirectories += node.subdirectories - copy.subdirectories;
  return metadata;
}

std::string file_in_current_tree(const std::string& path) {
  return is_real_memfd(path) ? path : os::current_tree()->content(path).file;
}

constexpr DiskEmulation emulation_of_metadata{&attributes_for_image, &has_status_changed,
                                              &copy_metadata, &file_in_current_tree};

// The bindings name each field, so that a new one cannot be forgotten.
template <class Packing, class State>
void transfer_metadata(Packing& packing, State& metadata) {
  auto& [mode, user, group, accessed, modified, changed, born, is_modified_set, link_target,
         extended, seals, origin, open_inode] = metadata;
  packing(mode, user, group, accessed, modified, changed, born, is_modified_set, link_target,
          extended, seals);
  auto& [path, first_mode, size, first_user, first_group, source, is_installed, is_copied,
         unseen_subdirectories, known_names] = origin;
  packing(path, first_mode, size, first_user, first_group, source, is_installed, is_copied,
          unseen_subdirectories, known_names);
}

}  // namespace

// No path of a container is shown as relative.
std::string working_folder_of(const std::string& directory, bool is_in_container) {
  if (is_in_container) return "/";
  return directory == "/" ? "." : directory.substr(1);
}

void allow_images(const std::shared_ptr<Store>& store) {
  store->disk.allow_images(emulation_of_metadata, [weak = std::weak_ptr(store)] {
    const std::shared_ptr<Store> alive = weak.lock();
    if (alive == nullptr) return;
    for (PageCache* const each : alive->mapped_for_writing) each->collect_stores();
  });
}

}  // namespace piccolo::posix

namespace piccolo::detail {

void pack_image(const DiskImage& image, Packer& out) {
  pack_disk(image, out, [](const void* state, Packer& to) {
    posix::transfer_metadata(to, *static_cast<const posix::Metadata*>(state));
  });
}

DiskImage unpack_image(Unpacker& in, const posix::Executable& first) {
  const bool is_in_container = first.container != nullptr;
  const std::string directory =
      is_in_container ? "/" : os::current_tree()->resolve(first.directory).value_or("/");
  const auto unpack_state = [&] {
    auto metadata = std::make_shared<posix::Metadata>();
    posix::transfer_metadata(in, *metadata);
    // Each view of a container has its own descriptors for mounted files.
    if (posix::Origin& origin = metadata->origin;
        is_in_container && posix::is_real_memfd(origin.source))
      origin.source = posix::tree_of(*first.container)->content(origin.path).file;
    return metadata;
  };
  return unpack_disk(in, posix::working_folder_of(directory, is_in_container),
                     posix::emulation_of_metadata, unpack_state);
}

void pack_processor(Packer& out) {
  for (const std::uint32_t leaf_with_features : {1U, 7U, 0x8000'0001U})
    out(posix::simulated_cpuid(leaf_with_features, 0));
}

}  // namespace piccolo::detail
