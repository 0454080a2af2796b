#include "disk/volume.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "piccolo/core/assert.hpp"

namespace piccolo {

Volume::Volume() : root_(new_node(nullptr)) { root_->names = 1; }

Volume::Volume(std::string_view working_folder) : Volume() {
  working_folder_ = working_folder == "." ? "" : std::string(working_folder) + "/";
}

Volume::NodePtr Volume::new_node(std::shared_ptr<DiskFile> file) {
  auto node = std::make_shared<Node>();
  node->file = std::move(file);
  node->number = ++last_number_;
  return node;
}

Volume::NodePtr Volume::Place::node() const {
  const auto found = folder->entries.find(name);
  return found == folder->entries.end() ? nullptr : found->second;
}

Result<Volume::NodePtr> Volume::folder(std::string_view path) const {
  NodePtr at = root_;
  if (path == ".") return at;
  for (const auto part : std::views::split(path, '/')) {
    const auto next = at->entries.find(std::string_view(part));
    if (next == at->entries.end()) return failure(std::errc::no_such_file_or_directory);
    if (next->second->file != nullptr) return failure(std::errc::not_a_directory);
    at = next->second;
  }
  return at;
}

Result<Volume::Place> Volume::find(std::string_view path) const {
  const std::size_t slash = path.rfind('/');
  if (slash == std::string_view::npos) return Place{root_, std::string(path)};
  const Result<NodePtr> parent = folder(path.substr(0, slash));
  if (!parent) return failure(parent.error());
  return Place{*parent, std::string(path.substr(slash + 1))};
}

Volume::Edit Volume::put(const Place& place, NodePtr node) {
  Edit edit{place, place.node()};
  if (edit.before != nullptr) {
    --edit.before->names;
    if (edit.before->file == nullptr) --place.folder->subdirectories;
  }
  if (node == nullptr) {
    place.folder->entries.erase(place.name);
  } else {
    ++node->names;
    if (node->file == nullptr) ++place.folder->subdirectories;
    place.folder->entries[place.name] = std::move(node);
  }
  return edit;
}

Result<std::shared_ptr<DiskFile>> Volume::open(std::string_view path, OpenMode mode,
                                               TimePoint now) {
  const Result<Place> place = find(path);
  if (!place) return failure(place.error());
  if (const NodePtr node = place->node()) {
    if (mode == OpenMode::create_new) return failure(std::errc::file_exists);
    if (node->file == nullptr) return failure(std::errc::is_a_directory);
    return node->file;
  }
  if (mode == OpenMode::read || mode == OpenMode::write)
    return failure(std::errc::no_such_file_or_directory);
  return create(*place, false, std::string(path), now)->file;
}

Volume::NodePtr Volume::create(const Place& place, bool is_folder, std::string path,
                               TimePoint now) {
  const ChangeStamp when = stamp(now);
  NodePtr created = new_node(is_folder ? nullptr : std::make_shared<DiskFile>(when));
  if (place.folder != nullptr)
    changes_.push_back({{put(place, created)}, created, std::move(path), when, {}});
  return created;
}

bool Volume::contains(const Node& folder, const Node* other) {
  return &folder == other || std::ranges::any_of(folder.entries, [&](const auto& entry) {
    return contains(*entry.second, other);
  });
}

// In the order in which Linux checks.
std::error_code Volume::complaint_about_rename(const Place& from, const Place& to) {
  const NodePtr moved = from.node();
  const NodePtr replaced = to.node();
  if (moved == nullptr) return std::make_error_code(std::errc::no_such_file_or_directory);
  if (contains(*moved, to.folder.get())) return std::make_error_code(std::errc::invalid_argument);
  if (replaced == nullptr || replaced == moved) return {};
  if (contains(*replaced, from.folder.get()))
    return std::make_error_code(std::errc::directory_not_empty);
  if (moved->file == nullptr && replaced->file != nullptr)
    return std::make_error_code(std::errc::not_a_directory);
  if (moved->file != nullptr && replaced->file == nullptr)
    return std::make_error_code(std::errc::is_a_directory);
  if (!replaced->entries.empty()) return std::make_error_code(std::errc::directory_not_empty);
  return {};
}

Result<void> Volume::rename(std::string_view from, std::string_view to, TimePoint now) {
  const Result<Place> old_place = find(from);
  if (!old_place) return failure(old_place.error());
  const Result<Place> new_place = find(to);
  if (!new_place) return failure(new_place.error());
  if (const std::error_code error = complaint_about_rename(*old_place, *new_place))
    return failure(error);
  const NodePtr moved = old_place->node();
  if (new_place->node() == moved) return {};
  changes_.push_back(
      {{put(*new_place, moved), put(*old_place, nullptr)}, moved, std::string(to), stamp(now), {}});
  return {};
}

Result<void> Volume::remove(std::string_view path, TimePoint now) {
  const Result<Place> place = find(path);
  if (!place) return failure(place.error());
  const NodePtr node = place->node();
  if (node == nullptr) return failure(std::errc::no_such_file_or_directory);
  if (!node->entries.empty()) return failure(std::errc::directory_not_empty);
  changes_.push_back({{put(*place, nullptr)}, node, std::string(path), stamp(now), {}});
  return {};
}

Result<void> Volume::create_folder(std::string_view path, TimePoint now) {
  const Result<Place> place = find(path);
  if (!place) return failure(place.error());
  if (place->node() != nullptr) return failure(std::errc::file_exists);
  create(*place, true, std::string(path), now);
  return {};
}

Result<std::vector<FolderEntry>> Volume::list(std::string_view path) const {
  const Result<NodePtr> listed = folder(path);
  if (!listed) return failure(listed.error());
  std::vector<FolderEntry> entries;
  for (const auto& [name, node] : (*listed)->entries)
    entries.push_back({name, node->file == nullptr});
  return entries;
}

std::optional<KnownFile> Volume::look_at(std::string_view path) noexcept {
  const Result<Place> place = find(path);
  const NodePtr node = path == "." ? root_ : place ? place->node() : nullptr;
  if (node == nullptr) return std::nullopt;
  const std::uint64_t size = node->file == nullptr ? 0 : node->file->size();
  return KnownFile{node->number, size, node->file == nullptr, &node->state};
}

bool Volume::Change::concerns(const Node& folder) const noexcept {
  return std::ranges::any_of(edits,
                             [&](const Edit& edit) { return edit.place.folder.get() == &folder; });
}

Result<void> Volume::sync_folder(std::string_view path) {
  const Result<NodePtr> synced = folder(path);
  if (!synced) return failure(synced.error());
  sync_folder(**synced);
  return {};
}

void Volume::sync_folder(Node& folder) {
  sync_inode(folder);
  const auto last = std::ranges::find_if(changes_ | std::views::reverse,
                                         [&](const Change& each) { return each.concerns(folder); });
  if (last.base() != changes_.begin()) commit(last->stamp.order);
  changes_.erase(changes_.begin(), last.base());
}

void Volume::sync_inode(Node& node) noexcept {
  node.attributes_synced = last_order_;
  for (const Change& each : changes_ | std::views::reverse) {
    if (each.stamp.order <= committed_) return;
    if (each.node.get() == &node) return commit(each.stamp.order);
  }
}

void Volume::sync_files() {
  for (const NamedFile& each : all_files()) {
    each.node->file->sync();
    commit(each.node->file->committed());
  }
}

void Volume::make_durable() {
  sync_names();
  sync_files();
}

std::uint64_t Volume::memory() const {
  constexpr std::uint64_t per_name = 512;
  std::uint64_t sum = changes_.size() * per_name;
  for (const NamedFile& each : all_files()) sum += per_name + each.node->file->memory();
  return sum;
}

void Volume::sync_names() noexcept {
  if (!changes_.empty()) commit(changes_.back().stamp.order);
  changes_.clear();
}

void Volume::bound_journal() noexcept {
  constexpr std::size_t changes_max = 200'000;
  constexpr std::uint64_t removed_pages_max = 65'536;
  if (changes_.size() > changes_max || space.removed > removed_pages_max) sync_names();
  if (changes_.empty()) space.removed = 0;
}

void Volume::add_files(const Node& folder, const std::string& path, std::vector<NamedFile>& to) {
  for (const auto& [name, node] : folder.entries) {
    if (node->file != nullptr) to.push_back({path + name, node.get()});
    add_files(*node, path + name + "/", to);
  }
}

std::vector<Volume::NamedFile> Volume::all_files() const {
  std::vector<NamedFile> files;
  add_files(*root_, "", files);
  if (is_of_host())
    std::ranges::sort(files, {}, [](const NamedFile& each) { return each.node->number; });
  return files;
}

std::string Volume::shown(const std::string& path) const {
  if (!working_folder_) return path;
  if (path + "/" == *working_folder_) return ".";
  return path.starts_with(*working_folder_) ? path.substr(working_folder_->size()) : "/" + path;
}

std::string Volume::tell_posix_only(const Change& change) const {
  const std::string path = shown(change.path);
  if (change.edits.empty()) return fmt::format("`{}` lost a change of its attributes", path);
  if (change.stamp.order > committed_) {
    return fmt::format("the name `{}` lost a change that was more than {} s old", path,
                       write_back_time.count());
  }
  const bool is_removal = change.edits.front().before == change.node;
  const bool was_synced = change.node->file != nullptr && change.node->file->committed() > 0;
  return was_synced && !is_removal
             ? fmt::format("`{}` lost its name although the file was synced", path)
             : fmt::format("the name `{}` lost a change although a later one was synced", path);
}

void Volume::undo(Change& change, const Undoing::Cell& cell, Undoing& undoing) const {
  undoing.lost_changes.push_back(change.stamp.order);
  if (change.edits.empty()) {
    undoing.lost(cell, fmt::format("`{}` reverted to its earlier attributes", shown(change.path)));
    return change.undo_attributes(*change.node);
  }
  undoing.lost(cell, fmt::format("the name `{}` was rolled back", change.edits.back().place.name));
  for (Edit& edit : change.edits | std::views::reverse) put(edit.place, std::move(edit.before));
}

void Volume::undo_names(Undoing& undoing) {
  const auto is_durable = [&](const Change& change) {
    return change.stamp.order <= committed_ || undoing.is_written_back(change.stamp);
  };
  const auto recent = changes_.end() - std::ranges::partition_point(changes_, is_durable);
  Undoing::Cell cell = undoing.next_cell_of_names(changes_.size());
  undoing.limit(cell, {0, static_cast<std::uint64_t>(recent)});
  for (std::uint64_t left = cell.undone; left > 0; --left) {
    Change& last = changes_.back();
    if (!last.edits.empty() || last.stamp.order > last.node->attributes_synced) {
      if (is_durable(last)) {
        undoing.posix_only.push_back(tell_posix_only(last));
      } else {
        undoing.journal_lost = last.stamp.order;
      }
      undo(last, cell, undoing);
    }
    changes_.pop_back();
  }
  undoing.journal_kept = std::max(committed_, changes_.empty() ? 0 : changes_.back().stamp.order);
  changes_.clear();
}

void Volume::lose_power(Undoing& undoing, std::string_view pattern) {
  const auto is_of_pattern = [&](const Change& change) {
    return matches(pattern, change.path) ||
           std::ranges::any_of(change.edits,
                               [&](const Edit& edit) { return matches(pattern, edit.place.name); });
  };
  undoing.spare(!pattern.empty() && std::ranges::none_of(changes_, is_of_pattern));
  undo_names(undoing);
  for (const NamedFile& each : all_files()) {
    undoing.spare(!matches(pattern, each.path));
    each.node->file->lose_power(shown(each.path), undoing);
  }
  count_space();
}

void Volume::count_space() {
  space.used = space.inodes = 0;
  std::vector<NamedFile> files;
  add_files(*root_, "", files);
  for (const NamedFile& each : files) {
    space.used += each.node->file->used_pages() / each.node->names;
    if (each.node->file->was_changed()) ++space.inodes;
  }
}

std::optional<std::string> Volume::flip_bit(std::uint64_t pick, std::string_view pattern) {
  std::vector<NamedFile> files = all_files();
  std::erase_if(files, [&](const NamedFile& each) {
    return each.node->file->size() == 0 || !matches(pattern, each.path);
  });
  if (files.empty()) return std::nullopt;
  const NamedFile& chosen = files[pick % files.size()];
  const std::uint64_t byte = chosen.node->file->flip_bit(pick / files.size());
  return fmt::format("flipped a bit of byte {} of `{}`", byte, shown(chosen.path));
}

// Only an absolute pattern sees the names of the directories above the working directory.
bool Volume::matches(std::string_view pattern, const std::string& path) const {
  if (pattern.empty()) return true;
  const std::string glob(pattern.starts_with("./") ? pattern.substr(2) : pattern);
  const std::string whole = "/" + (glob.starts_with('/') ? path : shown(path));
  if (fnmatch(glob.c_str(), whole.c_str(), 0) == 0) return true;
  for (std::size_t slash = 0; slash != std::string::npos; slash = whole.find('/', slash + 1)) {
    if (fnmatch(glob.c_str(), whole.c_str() + slash + 1, 0) == 0) return true;
  }
  return false;
}

}  // namespace piccolo
