#include "piccolo/os/machine_tree.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "piccolo/core/random.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/disk_cache.hpp"
#include "piccolo/os/image_paths.hpp"

namespace piccolo::os {
namespace {

struct CloseDirectory {
  void operator()(DIR* directory) const noexcept { static_cast<void>(::closedir(directory)); }
};

// After a failed call. These errors say nothing about the file.
void throw_if_out_of_resources(const std::string& path) {
  if (errno == EMFILE || errno == ENFILE || errno == ENOMEM) throw_errno(path);
}

std::uint64_t version_in(const struct stat& status) noexcept {
  std::uint64_t version = status.st_ino;
  for (const auto each : {status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec})
    version = mix(version, static_cast<std::uint64_t>(each));
  return version | 1U;
}

BaseTreePtr& tree_of_images() noexcept {
  static BaseTreePtr tree;
  return tree;
}

bool is_for_images(std::string_view path) noexcept {
  return tree_of_images() != nullptr && is_within(path, images_directory);
}

bool is_of_disk_cache(const std::string& path, std::uint32_t mode) {
  return S_ISDIR(mode) && DiskCache::of_user().owns(path);
}

// Runs add to these files. A program that saw them would run differently the next time.
bool is_coverage_output(const std::string& path, std::uint32_t mode) noexcept {
  return S_ISREG(mode) && path.ends_with(".gcda");
}

}  // namespace

void MachineTree::use_images(BaseTreePtr images) noexcept { tree_of_images() = std::move(images); }

std::optional<TreeEntry> MachineTree::find(const std::string& path) const {
  if (is_for_images(path)) return tree_of_images()->find(path);
  struct stat real{};
  if (::lstat(path.c_str(), &real) != 0 || is_of_disk_cache(path, real.st_mode) ||
      is_coverage_output(path, real.st_mode))
    return std::nullopt;
  if (filter_ && filter_(path, real.st_mode & S_IFMT) == Visibility::hidden) return std::nullopt;
  TreeEntry found{real.st_mode};
  if (S_ISREG(real.st_mode)) {
    found.size = static_cast<std::uint64_t>(real.st_size);
    found.modified = real.st_mtim.tv_sec;
  } else if (S_ISLNK(real.st_mode)) {
    std::string target(PATH_MAX, '\0');
    const ssize_t length = ::readlink(path.c_str(), target.data(), target.size());
    if (length < 0) return std::nullopt;
    found.link_target = target.substr(0, static_cast<std::size_t>(length));
  }
  return found;
}

std::vector<TreeName> MachineTree::list(const std::string& directory) const {
  if (is_for_images(directory)) return tree_of_images()->list(directory);
  std::vector<TreeName> names;
  const std::unique_ptr<DIR, CloseDirectory> real(::opendir(directory.c_str()));
  if (real == nullptr) {
    throw_if_out_of_resources(directory);
    return names;
  }
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread uses this stream
  while (const dirent* const each = ::readdir(real.get())) {
    const std::string_view name = each->d_name;
    if (name == "." || name == "..") continue;
    const std::string path = path_in(directory, name);
    auto type = static_cast<std::uint32_t>(DTTOIF(each->d_type));
    struct stat status{};
    if (each->d_type == DT_UNKNOWN && ::lstat(path.c_str(), &status) == 0)
      type = status.st_mode & S_IFMT;
    if (is_of_disk_cache(path, type) || is_coverage_output(path, type)) continue;
    if (!filter_ || filter_(path, type) == Visibility::visible)
      names.push_back({std::string(name), type});
  }
  std::ranges::sort(names, {}, &TreeName::name);
  return names;
}

TreeContent MachineTree::content(const std::string& path) const {
  if (is_for_images(path)) return tree_of_images()->content(path);
  // It was a regular file when it was looked up. The flags are for one that was replaced since.
  const FileDescriptor file(
      ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY));
  struct stat status{};
  if (!file.valid() || ::fstat(file.get(), &status) != 0) {
    throw_if_out_of_resources(path);
    return {.error = errno};
  }
  if (!S_ISREG(status.st_mode)) return {.error = ENOENT};
  return {0, path, static_cast<std::uint64_t>(status.st_size), version_in(status)};
}

std::uint64_t version_of_file(const std::string& file) noexcept {
  struct stat status{};
  return ::stat(file.c_str(), &status) == 0 ? version_in(status) : 0;
}

}  // namespace piccolo::os
