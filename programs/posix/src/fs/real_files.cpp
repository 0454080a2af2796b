#include "fs/real_files.hpp"

#include <cerrno>
#include <system_error>

#include "memory/machine_limits.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/posix/container.hpp"

namespace piccolo::posix {
namespace {

// Above the numbers of new files, and exact as a double.
constexpr ino_t first_real_number = ino_t{1} << 48U;

// If the tree cannot answer, the run ends before its program continues.
template <class Answer, class Ask>
Answer or_at_limit(Answer otherwise, const Ask& ask) {
  try {
    return ask();
  } catch (const std::system_error& error) {
    note_unreadable_input(error.code().value());
    return otherwise;
  }
}

}  // namespace

static_assert(any_owner == os::RootedTree::any_owner);

RealFiles::RealFiles(const Executable::Container& of_container)
    : tree_(os::current_tree()),
      container_(std::static_pointer_cast<const os::RootedTree>(tree_of(of_container))) {}

bool RealFiles::is_in_working_directory(const std::string& path) const noexcept {
  return path.starts_with(working_directory_) && path[working_directory_.size()] == '/';
}

bool RealFiles::is_installed(const std::string& path) const noexcept {
  return path.starts_with("/usr/") && !path.starts_with("/usr/local/") &&
         !is_in_working_directory(path);
}

bool RealFiles::has_cache_with_time(const std::string& path) const noexcept {
  if (path.ends_with(".py") && path.contains("/lib/python")) return true;
  return (path.ends_with(".py") || path.ends_with(".jar")) && is_installed(path);
}

ino_t RealFiles::number_of(const std::string& directory, ino_t its_number,
                           std::string_view name) const {
  if (working_directory_.ends_with(name) && os::path_in(directory, name) == working_directory_)
    return first_real_number;
  std::uint64_t hash = its_number;
  for (const char letter : name) hash = mix64(hash + static_cast<std::uint8_t>(letter));
  return first_real_number + hash % first_real_number;
}

void RealFiles::describe_in_container(const os::TreeEntry& real, Metadata& into) const {
  Origin& origin = into.origin;
  into.user = real.user;
  into.group = real.group;
  origin.source = container_->path_in_source(origin.path);
  if (!S_ISREG(real.mode)) return;
  origin.is_installed = real.user != any_owner;
  if (origin.source.empty()) {
    origin.source = content(origin.path).file;
  } else if (origin.is_installed || has_cache_with_time(origin.path)) {
    into.modified = {real.modified, 0};
  }
}

std::optional<Metadata> RealFiles::find(const std::string& directory, std::string_view name) const {
  std::string path = os::path_in(directory, name);
  auto real = or_at_limit(std::optional<os::TreeEntry>(), [&] { return tree().find(path); });
  if (!real) return std::nullopt;
  Metadata found;
  Origin& origin = found.origin;
  origin.path = std::move(path);
  origin.size = real->size;
  found.mode = real->mode;
  if (origin.path == working_directory_) found.mode |= S_IRWXU;
  if (container_ != nullptr) {
    describe_in_container(*real, found);
  } else if (S_ISREG(real->mode)) {
    origin.is_installed = is_installed(origin.path);
    if (origin.is_installed) found.user = found.group = 0;
    if (has_cache_with_time(origin.path)) found.modified = {real->modified, 0};
  } else if (S_ISDIR(real->mode) &&
             (origin.path == working_directory_ || is_in_working_directory(origin.path))) {
    origin.unseen_subdirectories =
        or_at_limit(0U, [&] { return tree_->count_subdirectories(origin.path); });
  }
  found.link_target = std::move(real->link_target);
  origin.mode = found.mode;
  origin.user = found.user;
  origin.group = found.group;
  return found;
}

std::vector<DirectoryEntry> RealFiles::list(const std::string& directory, ino_t its_number) const {
  auto names = or_at_limit(std::vector<os::TreeName>(), [&] { return tree().list(directory); });
  std::vector<DirectoryEntry> entries;
  entries.reserve(names.size());
  for (os::TreeName& each : names) {
    const ino_t number = number_of(directory, its_number, each.name);
    entries.push_back({std::move(each.name), number, each.type});
  }
  return entries;
}

os::TreeContent RealFiles::content(const std::string& path) const {
  return or_at_limit(os::TreeContent{.error = EIO}, [&] { return tree().content(path); });
}

}  // namespace piccolo::posix
