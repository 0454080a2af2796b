#include "piccolo/os/rooted_tree.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>

#include "piccolo/core/assert.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::os {
namespace {

constexpr std::uint32_t created_directory = S_IFDIR | 0755;

[[noreturn]] void refuse_mount(const std::string& target, std::string_view why) {
  throw std::runtime_error(fmt::format("cannot mount at `{}`: {}", target, why));
}

FileDescriptor file_in_memory(const std::string& content) {
  const FileDescriptor created(::memfd_create("mounted file", MFD_CLOEXEC));
  // If standard output is closed, it would have its number.
  FileDescriptor file(::fcntl(created.get(), F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  if (!file.valid() || ::write(file.get(), content.data(), content.size()) != std::ssize(content))
    throw_errno("cannot store the content of a mounted file");
  return file;
}

}  // namespace

RootedTree::RootedTree(const BaseTreePtr& source, const std::string& root,
                       std::vector<Mount> mounts)
    : source_(source) {
  const std::optional<std::string> found = source->resolve(root);
  if (!found || !S_ISDIR(source->status(*found).value_or(TreeEntry()).mode))
    throw std::runtime_error(fmt::format("the root `{}` is not a directory", root));
  Graft& top = grafts_["/"];
  top.entry.mode = created_directory;
  top.path = *found;

  // As in Docker, parents come first.
  std::multimap<std::ptrdiff_t, std::pair<const Mount*, std::string>> by_depth;
  for (Mount& each : mounts) {
    if (!each.target.starts_with('/')) refuse_mount(each.target, "the path is not absolute");
    each.target.resize(std::max<std::size_t>(each.target.find_last_not_of('/') + 1, 1));
    const auto own = each.kind == Mount::Kind::of_root ? resolve(each.target) : std::nullopt;
    by_depth.emplace(std::ranges::count(each.target, '/'),
                     std::pair(&each, own ? path_in_source(*own) : ""));
  }
  for (auto& [depth, each] : by_depth) {
    const std::string& target = each.first->target;
    std::string place = mount_point(target);
    if (place == "/") refuse_mount(target, "that is the root directory");
    Graft graft = graft_for(*each.first, std::move(each.second));
    const std::optional<TreeEntry> hidden = find(place);
    if (hidden && S_ISDIR(hidden->mode) && !S_ISDIR(graft.entry.mode))
      refuse_mount(target, "a file cannot replace the directory that is there");
    if (hidden && !S_ISDIR(hidden->mode) && S_ISDIR(graft.entry.mode))
      refuse_mount(target, "a directory cannot replace the file that is there");
    grafts_.insert_or_assign(std::move(place), std::move(graft));
  }
}

BaseTreePtr RootedTree::source() const {
  BaseTreePtr tree = source_.lock();
  PICCOLO_ASSERT(tree != nullptr, "a tree is used after the end of its source");
  return tree;
}

// Like `resolve`, but takes missing names for directories.
std::string RootedTree::mount_point(const std::string& target) const {
  constexpr int links_max = 40;
  std::string found = "/";
  std::string rest = target;
  for (int links = 0; !rest.empty();) {
    const std::string name = rest.substr(0, rest.find('/'));
    rest.erase(0, name.size() + 1);
    if (name == "..") found.resize(std::max<std::size_t>(found.rfind('/'), 1));
    if (name.empty() || name == "." || name == "..") continue;
    std::string next = path_in(found, name);
    const TreeEntry entry = find(next).value_or(TreeEntry{created_directory});
    if (S_ISLNK(entry.mode)) {
      if (++links > links_max) refuse_mount(target, "too many levels of symbolic links");
      if (entry.link_target.starts_with('/')) found = "/";
      rest.insert(0, entry.link_target + '/');
    } else if (S_ISDIR(entry.mode) || rest.empty()) {
      found = std::move(next);
    } else {
      refuse_mount(target, fmt::format("`{}` is not a directory", next));
    }
  }
  return found;
}

RootedTree::Graft RootedTree::graft_for(const Mount& mount, std::string path_in_root) const {
  Graft graft;
  if (mount.kind == Mount::Kind::file) {
    graft.entry.mode = S_IFREG | (mount.permissions & ALLPERMS);
    graft.entry.size = mount.source.size();
    graft.content = file_in_memory(mount.source);
    return graft;
  }
  const BaseTreePtr tree = source();
  const bool is_bind = mount.kind == Mount::Kind::bind;
  graft.entry.mode = created_directory;
  graft.path = is_bind ? tree->resolve(mount.source).value_or("") : std::move(path_in_root);
  if (!graft.path.empty()) graft.entry = tree->status(graft.path).value_or(graft.entry);
  if (is_bind) graft.entry.user = graft.entry.group = any_owner;
  return graft;
}

// A parent sorts before its children, so the last match is the deepest.
RootedTree::Grafts::const_iterator RootedTree::graft_of(std::string_view path) const {
  auto graft = grafts_.upper_bound(path);
  while (graft != grafts_.begin()) {
    --graft;
    if (is_within(path, graft->first)) break;
  }
  return graft;
}

std::string RootedTree::path_in_source(const std::string& path) const {
  const auto& [place, graft] = *graft_of(path);
  if (graft.path.empty() || path == place) return graft.path;
  return path_in(graft.path, std::string_view(path).substr(place == "/" ? 1 : place.size() + 1));
}

std::optional<TreeEntry> RootedTree::find(const std::string& path) const {
  const auto& [place, graft] = *graft_of(path);
  if (path == place) return graft.entry;
  std::optional<TreeEntry> entry;
  if (!graft.path.empty()) entry = source()->find(path_in_source(path));
  const auto below = grafts_.lower_bound(path + '/');
  // Mounts can be below a link if the mount that has it came later.
  if (below != grafts_.end() && is_within(below->first, path) && (!entry || !S_ISDIR(entry->mode)))
    entry = TreeEntry{created_directory};
  if (entry && graft.entry.user == any_owner) entry->user = entry->group = any_owner;
  return entry;
}

std::vector<TreeName> RootedTree::list(const std::string& directory) const {
  const std::string real = path_in_source(directory);
  std::vector<TreeName> names = real.empty() ? std::vector<TreeName>() : source()->list(real);
  const std::string prefix = path_in(directory, "");
  for (auto each = grafts_.upper_bound(prefix);
       each != grafts_.end() && each->first.starts_with(prefix); ++each) {
    const std::size_t slash = each->first.find('/', prefix.size());
    TreeName added{each->first.substr(0, slash).substr(prefix.size()),
                   slash == std::string::npos ? each->second.entry.mode & S_IFMT : S_IFDIR};
    auto at = std::ranges::lower_bound(names, added.name, {}, &TreeName::name);
    if (at != names.end() && at->name == added.name) at = names.erase(at);
    names.insert(at, std::move(added));
  }
  return names;
}

TreeContent RootedTree::content(const std::string& path) const {
  const Graft& graft = graft_of(path)->second;
  if (graft.content.valid())
    return {0, fmt::format("/proc/self/fd/{}", graft.content.get()), graft.entry.size};
  const std::string real = path_in_source(path);
  return real.empty() ? TreeContent{.error = ENOENT} : source()->content(real);
}

}  // namespace piccolo::os
