#include "layer_stack.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "refusal.hpp"

namespace piccolo::image {
namespace {

constexpr std::string_view whiteout_prefix = ".wh.";
constexpr std::string_view opaque_marker = ".wh..wh..opq";
constexpr std::uint32_t implicit_directory = S_IFDIR | 0755;

// A path without `.` and `..`, which ends at the root. Both parts are empty for the root.
struct SplitPath {
  std::string directory;  // "/usr/bin"
  std::string name;
};

SplitPath split_path(std::string_view path) {
  std::string clean;
  for (const auto part : std::views::split(path, '/')) {
    const std::string_view name(part);
    if (name == ".." && !clean.empty()) clean.resize(clean.rfind('/'));
    if (!name.empty() && name != "." && name != "..") clean.append("/").append(name);
  }
  if (clean.empty()) return {};
  return {clean.substr(0, clean.rfind('/')), clean.substr(clean.rfind('/') + 1)};
}

LayerStack::Node* child_of(const LayerStack::Node* directory, std::string_view name) {
  if (directory == nullptr) return nullptr;
  const auto found = directory->children.find(name);
  return found == directory->children.end() ? nullptr : found->second.get();
}

}  // namespace

LayerStack::LayerStack() : root_{{implicit_directory}} {}

void LayerStack::count_name(std::size_t bytes) {
  if (++names_ > names_max) refuse_size(fmt::format("more than {} files", names_max));
  name_bytes_ += bytes;
  if (name_bytes_ > name_bytes_max)
    refuse_size(fmt::format("more than {} MiB of names", name_bytes_max >> 20U));
}

void LayerStack::count(const TarMember& member) {
  const std::size_t longest = std::max(
      {member.path.size(), member.entry.link_target.size(), member.hard_link.value_or("").size()});
  if (longest > path_bytes_max)
    refuse_size(fmt::format("a path of more than {} bytes", path_bytes_max));
  if (member.entry.size > file_bytes_max) {
    refuse_size(
        fmt::format("a file of more than {} GiB, {}", file_bytes_max >> 30U, shown(member.path)));
  }
  content_bytes_ += member.entry.size;
  if (content_bytes_ > image_bytes_max)
    refuse_size(fmt::format("more than {} GiB of files", image_bytes_max >> 30U));
}

LayerStack::Node* LayerStack::end_of(const Trail& trail) noexcept {
  return trail.empty() ? &root_ : trail.back().second;
}

LayerStack::Trail LayerStack::resolve(std::string_view path) {
  constexpr int links_max = 40;
  constexpr std::uint64_t steps_max = 64 * names_max;
  Trail trail;
  std::string rest(path);
  int links = 0;
  for (std::size_t at = 0; at < rest.size();) {
    if (++steps_ > steps_max) refuse_size("too many long paths and links");
    const std::size_t end = std::min(rest.find('/', at), rest.size());
    std::string name = rest.substr(at, end - at);
    at = end + 1;
    if (name == ".." && !trail.empty()) trail.pop_back();
    if (name.empty() || name == "." || name == "..") continue;
    Node* const node = child_of(end_of(trail), name);
    if (node == nullptr || !S_ISLNK(node->entry.mode)) {
      trail.emplace_back(std::move(name), node);
      continue;
    }
    if (++links > links_max) throw DamagedImage(shown(path) + " is a loop of symbolic links");
    if (node->entry.link_target.starts_with('/')) trail.clear();
    rest.replace(0, end, node->entry.link_target);
    at = 0;
  }
  return trail;
}

const LayerStack::Node* LayerStack::find(std::string_view path) { return end_of(resolve(path)); }

// As in overlayfs, a directory that only appears as a parent replaces a file.
LayerStack::Node& LayerStack::make_directories(const Trail& trail) {
  Node* directory = &root_;
  std::size_t length = 0;
  for (const auto& [name, node] : trail) {
    length += name.size() + 1;
    if (length > path_bytes_max)  // which also limits the depth of recursions
      refuse_size(fmt::format("a path of more than {} bytes", path_bytes_max));
    if (node != nullptr && S_ISDIR(node->entry.mode)) {
      directory = node;
    } else {
      count_name(name.size());
      std::unique_ptr<Node>& created = directory->children[name];
      created = std::make_unique<Node>(Node{{implicit_directory}});
      directory = created.get();
    }
    directory->written_in = layer_;
  }
  return *directory;
}

// What this layer has written stays, so the place of a whiteout in its layer does not matter.
void LayerStack::remove_lower_layers(Node& directory) {
  if (std::exchange(directory.opaque_in, layer_) == layer_) return;
  std::erase_if(directory.children,
                [this](const auto& each) { return each.second->written_in != layer_; });
  for (const auto& [name, child] : directory.children) remove_lower_layers(*child);
}

void LayerStack::apply_whiteout(const Trail& directory, std::string_view name) {
  Node* const parent = end_of(directory);
  if (parent == nullptr) return;
  if (name == opaque_marker) return remove_lower_layers(*parent);
  const auto hidden = parent->children.find(name.substr(whiteout_prefix.size()));
  if (hidden == parent->children.end()) return;
  if (hidden->second->written_in == layer_) return remove_lower_layers(*hidden->second);
  parent->children.erase(hidden);
}

LayerStack::Node LayerStack::copy_of_target(const TarMember& link) {
  const SplitPath path = split_path(link.hard_link.value_or(""));
  const Node* const target = child_of(end_of(resolve(path.directory)), path.name);
  if (target == nullptr || S_ISDIR(target->entry.mode)) {
    throw DamagedImage(fmt::format("{} is a hard link to {}, which is not a file of the image",
                                   shown(link.path), shown(link.hard_link.value_or(""))));
  }
  return {target->entry, target->extent};
}

void LayerStack::add(const TarMember& member, Extent extent) {
  layer_ = extent.layer + 1;
  count(member);
  const SplitPath path = split_path(member.path);
  Node added = member.hard_link ? copy_of_target(member) : Node{member.entry, extent};
  count_name(path.name.size() + added.entry.link_target.size());
  if (path.directory.contains("/.wh.")) return;  // the bookkeeping of aufs
  const Trail trail = resolve(path.directory);
  if (path.name.starts_with(whiteout_prefix)) return apply_whiteout(trail, path.name);
  if (path.name.empty()) {
    if (!S_ISDIR(added.entry.mode)) throw DamagedImage("its root is not a directory");
    root_.entry = std::move(added.entry);
    return;
  }
  std::unique_ptr<Node>& place = make_directories(trail).children[path.name];
  if (place != nullptr && S_ISDIR(place->entry.mode) && S_ISDIR(added.entry.mode)) {
    place->entry = std::move(added.entry);
  } else {
    place = std::make_unique<Node>(std::move(added));
  }
  place->written_in = layer_;
}

}  // namespace piccolo::image
