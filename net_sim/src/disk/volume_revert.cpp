// Returns a disk to an earlier state, except for some directories.

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "disk/image_files.hpp"
#include "disk/volume.hpp"

namespace piccolo {
namespace {

// The paths of the volumes, as a tree.
struct KeptPaths {
  bool is_volume = false;
  std::map<std::string, KeptPaths> below;
};

DiskNodePtr child_of(const DiskNode* directory, const std::string& name) {
  if (directory == nullptr) return nullptr;
  const auto found = directory->entries.find(name);
  return found == directory->entries.end() ? nullptr : found->second;
}

void push_names(std::string_view path, std::vector<std::string>& stack) {
  const auto size = std::ssize(stack);
  for (const auto name : std::views::split(path, '/'))
    stack.emplace(stack.begin() + size, std::string_view(name));
}

// Follows the symbolic links that the disk knows. Programs have not used the others.
std::vector<std::string> names_on_path(const Volume& volume, std::string_view path) {
  int links_left = 40;  // as in Linux
  std::vector<std::string> left;
  push_names(path, left);
  std::vector<std::string> names;
  std::vector<const DiskNode*> nodes{volume.root().get()};  // null: it does not exist
  while (!left.empty()) {
    const std::string name = std::move(left.back());
    left.pop_back();
    const DiskNodePtr node = child_of(nodes.back(), name);
    const std::string target = node != nullptr && node->state != nullptr
                                   ? volume.emulation->attributes_of(*node).link_target
                                   : "";
    if (!target.empty() && links_left-- > 0) {
      if (target.starts_with('/')) names.clear();
      push_names(target, left);
    } else if (name == "..") {
      if (!names.empty()) names.pop_back();
    } else if (!name.empty() && name != ".") {
      names.push_back(name);
      nodes.push_back(node.get());
    }
    nodes.resize(names.size() + 1);
  }
  return names;
}

DiskNodePtr empty_directory(std::uint64_t number) {
  auto directory = std::make_shared<DiskNode>();
  directory->number = number;
  return directory;
}

std::uint32_t old_subdirectories(const DiskNode& directory) {
  return static_cast<std::uint32_t>(std::ranges::count_if(directory.entries, [&](const auto& each) {
    return each.second->file == nullptr && directory.has_old_entry(each.first);
  }));
}

// Moves the volumes from the present tree into the reverted one. The directories above them keep
// their present attributes.
void move_volumes(DiskNode& from, const DiskNodePtr& to, const KeptPaths& kept,
                  const DiskEmulation* emulation) {
  const std::uint32_t seen_before = old_subdirectories(from);
  for (const auto& [name, below] : kept.below) {
    DiskNodePtr node = child_of(&from, name);
    if (!below.is_volume) {
      if (node == nullptr || node->file != nullptr) continue;
      DiskNodePtr reverted = child_of(to.get(), name);
      if (reverted == nullptr || reverted->file != nullptr)
        reverted = empty_directory(node->number);
      move_volumes(*node, reverted, below, emulation);
      node = std::move(reverted);
    }
    Volume::put({to, name}, std::move(node));
    if (const auto old = from.old_entries.find(name); old != from.old_entries.end())
      to->old_entries.insert(*old);
    if (!below.is_volume) continue;
    from.entries.erase(name);
    from.old_entries.erase(name);
  }
  if (from.state == nullptr) return;
  // `copy_state` takes the difference for directories that the next lookup makes again.
  from.subdirectories =
      to->subdirectories + seen_before - std::min(seen_before, old_subdirectories(*to));
  to->state = emulation->copy_state(from, *to);
}

// Calls `visit(directory, name, node)` for each name, either inside or outside of the volumes.
template <class Visit>
void visit_names(DiskNode& directory, const KeptPaths& kept, bool inside, const Visit& visit) {
  for (const auto& [name, node] : directory.entries) {
    const KeptPaths nothing;
    const auto found = kept.below.find(name);
    const KeptPaths& below = kept.is_volume              ? kept
                             : found == kept.below.end() ? nothing
                                                         : found->second;
    if (below.is_volume == inside) visit(directory, name, *node);
    if (inside || !below.is_volume) visit_names(*node, below, inside, visit);
  }
}

// A file that was moved into a volume is now also at its first place, and the two must differ.
// The numbers of old files are hashes, and far above `last_number`.
void renumber_moved(DiskNode& root, const KeptPaths& kept, std::uint64_t& last_number) {
  std::set<std::uint64_t> outside;
  visit_names(root, kept, false, [&](const DiskNode&, const std::string&, const DiskNode& node) {
    outside.insert(node.number);
  });
  visit_names(root, kept, true, [&](const DiskNode& in, const std::string& name, DiskNode& node) {
    if (outside.contains(node.number) || (node.number > last_number && !in.has_old_entry(name)))
      node.number = ++last_number;
  });
}

void count_names(DiskNode& root) {
  visit_names(root, {}, false, [](auto&, auto&, DiskNode& node) { node.names = 0; });
  visit_names(root, {}, false, [](auto&, auto&, DiskNode& node) { ++node.names; });
}

std::vector<std::string> changed_since(const Volume* first, const Volume& volume) {
  using Type = ChangedFile::Type;
  std::vector<ImageFile> files = files_of_volume(volume);
  std::erase_if(files, [](const ImageFile& each) {
    return each.file.type != Type::regular && each.file.type != Type::symbolic_link;
  });
  std::set<std::uint64_t> unchanged;
  if (first != nullptr && !files.empty()) {
    for (const ImageFile& each : files_of_volume(*first)) unchanged.insert(each.file.hash);
  }
  std::vector<std::string> paths;
  for (ImageFile& each : files) {
    if (!unchanged.contains(each.file.hash)) paths.push_back(std::move(each.file.path));
  }
  return paths;
}

}  // namespace

std::vector<std::string> Volume::revert(const Volume* first,
                                        const std::vector<std::string>& volumes) {
  KeptPaths kept;
  for (const std::string& path : volumes) {
    KeptPaths* at = &kept;
    for (const std::string& name : names_on_path(*this, path)) at = &at->below[name];
    at->is_volume = true;
  }
  if (kept.is_volume) return {};
  sync_names();  // a power loss cannot undo changes of directories that are gone
  const NodePtr reverted =
      first == nullptr ? empty_directory(root_->number) : first->copy(SyncedFiles::copied)->root_;
  reverted->names = root_->names;
  move_volumes(*root_, reverted, kept, emulation);
  std::vector<std::string> lost = changed_since(first, *this);
  root_ = reverted;
  renumber_moved(*root_, kept, last_number_);
  count_names(*root_);
  count_space();
  return lost;
}

}  // namespace piccolo
