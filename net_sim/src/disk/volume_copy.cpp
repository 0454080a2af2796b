// Copies of a volume, for images.

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "disk/volume.hpp"

namespace piccolo {
namespace {

class NodeCopies {
 public:
  NodeCopies(const DiskEmulation* emulation, Volume::SyncedFiles synced_files) noexcept
      : emulation_(emulation), synced_files_(synced_files) {}

  DiskNodePtr of(const DiskNodePtr& node) {
    if (node == nullptr) return nullptr;
    DiskNodePtr& copy = copies_[node->number];
    if (copy != nullptr) return copy;
    copy = std::make_shared<DiskNode>();
    copy->file = copy_of(node->file);
    copy->number = node->number;
    copy->names = node->names;
    copy->subdirectories = node->subdirectories;
    copy->attributes_synced = node->attributes_synced;
    for (const auto& [name, number] : node->old_entries) {
      if (!is_only_looked_up(*node, name)) copy->old_entries.emplace(name, number);
    }
    for (const auto& [name, child] : node->entries) {
      if (!node->old_entries.contains(name) || copy->old_entries.contains(name)) {
        copy->entries.emplace(name, of(child));
      } else if (child->file == nullptr) {
        --copy->subdirectories;
      }
    }
    if (node->state != nullptr) copy->state = emulation_->copy_state(*node, *copy);
    return copy;
  }

 private:
  std::shared_ptr<DiskFile> copy_of(const std::shared_ptr<DiskFile>& file) const {
    if (file == nullptr || (synced_files_ == Volume::SyncedFiles::shared && file->is_synced()))
      return file;
    return std::make_shared<DiskFile>(*file);
  }

  // Most nodes are such files, and the next lookup makes them again.
  bool is_only_looked_up(const DiskNode& directory, const std::string& name) const {
    if (!directory.has_old_entry(name)) return false;
    const DiskNode& node = *directory.entries.find(name)->second;
    if (node.state == nullptr || emulation_->was_touched(node)) return false;
    if (node.file != nullptr) return !node.file->was_changed();
    return node.entries.size() == node.old_entries.size() &&
           std::ranges::all_of(node.old_entries, [&](const auto& entry) {
             return is_only_looked_up(node, entry.first);
           });
  }

  const DiskEmulation* emulation_;  // null only if no node has a state
  Volume::SyncedFiles synced_files_;
  std::map<std::uint64_t, DiskNodePtr> copies_;  // by number
};

}  // namespace

std::shared_ptr<Volume> Volume::copy(SyncedFiles synced_files) const {
  auto made = std::make_shared<Volume>(*this);
  made->collect_stores = nullptr;
  made->watcher = nullptr;
  made->space.was_full = false;
  NodeCopies copies(emulation, synced_files);
  made->root_ = copies.of(root_);
  for (Change& change : made->changes_) {
    change.node = copies.of(change.node);
    for (Edit& edit : change.edits) {
      edit.place.folder = copies.of(edit.place.folder);
      edit.before = copies.of(edit.before);
    }
  }
  return made;
}

}  // namespace piccolo
