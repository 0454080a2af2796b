#include "fs/images.hpp"

#include <string>

#include "fs/page_cache.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/disk_emulation.hpp"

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

}  // namespace

void allow_images(const std::shared_ptr<Store>& store) {
  store->disk.allow_images(emulation_of_metadata, [weak = std::weak_ptr(store)] {
    const std::shared_ptr<Store> alive = weak.lock();
    if (alive == nullptr) return;
    for (PageCache* const each : alive->mapped_for_writing) each->collect_stores();
  });
}

}  // namespace piccolo::posix
