#include "piccolo/os/base_tree.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <utility>

#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/os/machine_tree.hpp"

namespace piccolo::os {
namespace {

BaseTreePtr& tree_of_thread() noexcept {
  thread_local BaseTreePtr tree;
  return tree;
}

std::uint64_t next_tree_id() noexcept {
  static std::atomic<std::uint64_t> last{0};
  return ++last;
}

// Where `..` ends and absolute links begin, so that no path leads out of an image.
std::string root_for(const std::string& directory) {
  const std::optional<std::string> image = image_of_path(directory);
  return image && is_within(directory, image_root(*image)) ? image_root(*image) : "/";
}

}  // namespace

BaseTree::BaseTree() noexcept : id_(next_tree_id()) {}

std::uint32_t BaseTree::count_subdirectories(const std::string& directory) const {
  return static_cast<std::uint32_t>(
      std::ranges::count(list(directory), std::uint32_t{S_IFDIR}, &TreeName::type));
}

std::optional<std::string> BaseTree::resolve(const std::string& path) const {
  constexpr int links_max = 40;
  std::string rest =
      path.starts_with('/') ? path : (std::filesystem::current_path() / path).native();
  std::string found = "/";
  for (int links = 0; !rest.empty();) {
    const std::size_t slash = rest.find('/');
    const std::string name = rest.substr(0, slash);
    rest.erase(0, slash == std::string::npos ? slash : slash + 1);
    if (name == "..") found.resize(std::max(found.rfind('/'), root_for(found).size()));
    if (name.empty() || name == "." || name == "..") continue;
    std::string next = path_in(found, name);
    const std::optional<TreeEntry> entry = find(next);
    if (!entry) return std::nullopt;
    if (S_ISLNK(entry->mode)) {
      if (++links > links_max) return std::nullopt;
      if (entry->link_target.starts_with('/')) found = root_for(found);
      rest.insert(0, entry->link_target + (slash == std::string::npos ? "" : "/"));
    } else if (S_ISDIR(entry->mode) || slash == std::string::npos) {
      found = std::move(next);
    } else {
      return std::nullopt;
    }
  }
  return found;
}

std::optional<TreeEntry> BaseTree::status(const std::string& path) const {
  const std::optional<std::string> resolved = resolve(path);
  if (resolved == "/") return TreeEntry{S_IFDIR | 0755};
  return resolved ? find(*resolved) : std::nullopt;
}

std::optional<std::string> BaseTree::read(const std::string& path, std::size_t bytes_max) const {
  const std::optional<std::string> resolved = resolve(path);
  const std::optional<TreeEntry> entry = resolved ? find(*resolved) : std::nullopt;
  if (!resolved || !entry || !S_ISREG(entry->mode)) return std::nullopt;
  const TreeContent found = content(*resolved);
  if (found.error != 0) return std::nullopt;
  const FileDescriptor file(::open(found.file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.valid()) throw_errno(path);
  std::string bytes(std::min<std::uint64_t>(found.size, bytes_max), '\0');
  bytes.resize(read_at(file.get(), 0, bytes));
  return bytes;
}

const BaseTreePtr& current_tree() {
  static const BaseTreePtr machine = std::make_shared<MachineTree>();
  return tree_of_thread() != nullptr ? tree_of_thread() : machine;
}

BaseTreePtr use_tree(BaseTreePtr tree) noexcept {
  return std::exchange(tree_of_thread(), std::move(tree));
}

std::string path_in(std::string_view directory, std::string_view name) {
  std::string path(directory);
  if (!path.ends_with('/')) path += '/';
  return path.append(name);
}

bool is_within(std::string_view path, std::string_view directory) noexcept {
  if (!path.starts_with(directory)) return false;
  return path.size() == directory.size() || directory == "/" || path[directory.size()] == '/';
}

}  // namespace piccolo::os
