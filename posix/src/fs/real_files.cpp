#include "fs/real_files.hpp"

#include <dirent.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <memory>

#include "memory/machine_limits.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::posix {
namespace {

// Above the numbers of new files, and exact as a double.
constexpr ino_t first_real_number = ino_t{1} << 48U;

std::string real_path(const std::string& directory, std::string_view name) {
  std::string path = directory;
  if (path != "/") path += '/';
  return path.append(name);
}

struct CloseDirectory {
  void operator()(DIR* directory) const noexcept { static_cast<void>(::closedir(directory)); }
};

}  // namespace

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
  if (working_directory_.ends_with(name) && real_path(directory, name) == working_directory_)
    return first_real_number;
  std::uint64_t hash = its_number;
  for (const char letter : name) hash = mix64(hash + static_cast<std::uint8_t>(letter));
  return first_real_number + hash % first_real_number;
}

std::optional<Metadata> RealFiles::find(const std::string& directory, std::string_view name) const {
  std::string path = real_path(directory, name);
  struct stat real{};
  if (::lstat(path.c_str(), &real) != 0) return std::nullopt;
  Metadata found;
  found.mode = real.st_mode;
  if (path == working_directory_) found.mode |= S_IRWXU;
  if (S_ISDIR(real.st_mode) && (path == working_directory_ || is_in_working_directory(path))) {
    found.origin.unseen_subdirectories = static_cast<std::uint32_t>(
        std::ranges::count(list(path, 0), mode_t{S_IFDIR}, &DirectoryEntry::type));
  } else if (S_ISREG(real.st_mode)) {
    found.belongs_to_root = is_installed(path);
    found.origin.size = static_cast<std::uint64_t>(real.st_size);
    if (has_cache_with_time(path)) found.modified = {real.st_mtim.tv_sec, 0};
  } else if (S_ISLNK(real.st_mode)) {
    std::string target(PATH_MAX, '\0');
    const ssize_t length = ::readlink(path.c_str(), target.data(), target.size());
    if (length < 0) return std::nullopt;
    found.link_target = target.substr(0, static_cast<std::size_t>(length));
  }
  found.origin.mode = found.mode;
  found.origin.path = std::move(path);
  return found;
}

std::vector<DirectoryEntry> RealFiles::list(const std::string& directory, ino_t its_number) const {
  std::vector<DirectoryEntry> entries;
  const std::unique_ptr<DIR, CloseDirectory> real(::opendir(directory.c_str()));
  if (real == nullptr) {
    note_if_out_of_descriptors();
    return entries;
  }
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread uses this stream
  while (const dirent* const each = ::readdir(real.get())) {
    const std::string_view name = each->d_name;
    if (name == "." || name == "..") continue;
    auto type = static_cast<mode_t>(DTTOIF(each->d_type));
    struct stat status{};
    if (each->d_type == DT_UNKNOWN && ::lstat(real_path(directory, name).c_str(), &status) == 0)
      type = status.st_mode & S_IFMT;
    entries.push_back({std::string(name), number_of(directory, its_number, name), type});
  }
  return entries;
}

}  // namespace piccolo::posix
