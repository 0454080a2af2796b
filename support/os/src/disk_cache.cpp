#include "piccolo/os/disk_cache.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <filesystem>
#include <map>
#include <span>
#include <system_error>
#include <utility>

#include "piccolo/core/checksum.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/digests.hpp"
#include "piccolo/os/file_replacement.hpp"
#include "piccolo/os/resources.hpp"

namespace piccolo::os {
namespace {

constexpr std::size_t entry_name_digits = 16;
constexpr std::uint64_t largest_entry_share = 4;  // a quarter of the limit

std::string_view cache_variable(const char* name) noexcept {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value != nullptr ? value : "";
}

std::uint64_t checksum_of_text(std::string_view text, std::uint64_t seed) noexcept {
  return checksum(std::as_bytes(std::span(text)), seed);
}

// Covers the key with another hash than the entry's name has, so the key need not be stored.
std::string entry_header(std::string_view key, std::string_view value) {
  return fmt::format("{:016x}", checksum_of_text(value, checksum_of_text(key, ~build_digest())));
}

std::uint64_t in_whole_blocks(std::uint64_t bytes) noexcept {
  constexpr std::uint64_t block = 4096;
  return (bytes / block + 1) * block;
}

struct CacheFiles {
  struct File {
    std::string path;
    std::uint64_t bytes = 0;
  };
  std::multimap<std::pair<std::time_t, long>, File> by_last_use;
  std::uint64_t bytes = 0;
};

// The entries, and the temporary files of writers, which a killed one can have left.
CacheFiles files_of_cache(const std::string& directory) {
  CacheFiles files;
  std::error_code error;
  for (std::filesystem::directory_iterator each(directory, error), end; each != end && !error;
       each.increment(error)) {
    const std::string name = each->path().stem();
    struct stat status{};
    if (name.size() != entry_name_digits ||
        name.find_first_not_of("0123456789abcdef") != std::string::npos ||
        ::lstat(each->path().c_str(), &status) != 0 || S_ISDIR(status.st_mode))
      continue;
    const std::uint64_t bytes = in_whole_blocks(static_cast<std::uint64_t>(status.st_size));
    files.by_last_use.emplace(std::pair(status.st_mtim.tv_sec, status.st_mtim.tv_nsec),
                              CacheFiles::File{each->path(), bytes});
    files.bytes += bytes;
  }
  return files;
}

bool remove_cache_file(const std::string& path) noexcept {
  return ::unlink(path.c_str()) == 0 || errno == ENOENT;
}

}  // namespace

bool are_caches_on() noexcept {
  static const bool are_on = cache_variable("PICCOLO_CACHES") != "off";
  return are_on;
}

std::string cache_root() {
  if (const std::string_view common = cache_variable("XDG_CACHE_HOME"); common.starts_with('/'))
    return path_in(common, "piccolo");
  const std::string_view home = cache_variable("HOME");
  return home.starts_with('/') ? path_in(home, ".cache/piccolo") : "";
}

DiskCache::DiskCache(const std::string& directory, std::uint64_t limit) : limit_(limit) {
  if (directory.empty()) return;
  std::error_code error;
  const std::filesystem::path real = std::filesystem::weakly_canonical(directory, error);
  directory_ = error ? directory : real.native();
  base_ = std::filesystem::path(directory_).parent_path().parent_path();
}

DiskCache& DiskCache::of_user() {
  static DiskCache cache(cache_root().empty() ? "" : path_in(cache_root(), "computed"));
  return cache;
}

std::string DiskCache::path_of(std::string_view key) const {
  return fmt::format("{}/{:016x}", directory_, checksum_of_text(key, build_digest()));
}

std::optional<std::string> DiskCache::find(std::string_view key) const noexcept try {
  if (!is_on()) return std::nullopt;
  const FileDescriptor file(
      ::open(path_of(key).c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  struct stat status{};
  // An entry decides which code runs, so that of another user is not trusted.
  if (!file.valid() || ::fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode) ||
      status.st_uid != ::geteuid())
    return std::nullopt;
  std::string header(entry_name_digits, '\0');
  const auto size = static_cast<std::uint64_t>(status.st_size);
  if (size < header.size() || size - header.size() > limit_ / largest_entry_share)
    return std::nullopt;
  std::string value(size - header.size(), '\0');
  read_at(file.get(), 0, header);
  read_at(file.get(), header.size(), value);
  if (header != entry_header(key, value)) return std::nullopt;
  ::futimens(file.get(), nullptr);  // the time of its last use
  return value;
} catch (const std::exception&) {
  return std::nullopt;
}

void DiskCache::store(std::string_view key, std::string_view value) noexcept try {
  const std::uint64_t bytes = in_whole_blocks(entry_name_digits + value.size());
  if (!is_on() || value.size() > limit_ / largest_entry_share || !allows_file_size(bytes)) return;
  for (const std::string& each : {base_, directory_.substr(0, directory_.rfind('/')), directory_})
    ::mkdir(each.c_str(), S_IRWXU);
  if (!make_room(bytes)) return;
  const std::string path = path_of(key);
  // `FileReplacement` would write through a link or a pipe.
  if (struct stat old{}; ::lstat(path.c_str(), &old) == 0 && !S_ISREG(old.st_mode))
    std::filesystem::remove(path);
  FileReplacement file(path, {.mode = S_IRUSR | S_IWUSR, .is_durable = false});
  file.write(entry_header(key, value));
  file.write(value);
  file.commit();
} catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): the next process computes it too
}

// Reads the directory only once for each 64th of the limit that this process stores. Others may
// store as much in the meantime, so pruning leaves an eighth free.
bool DiskCache::make_room(std::uint64_t bytes) {
  constexpr std::uint64_t prunings_per_limit = 64;
  if (const std::uint64_t room = room_; bytes <= room) {
    room_ = room - bytes;
    return true;
  }
  struct statvfs disk{};
  if (::access(directory_.c_str(), W_OK) != 0 || ::statvfs(directory_.c_str(), &disk) != 0)
    return false;
  const std::uint64_t of_disk = disk.f_bavail * disk.f_frsize / largest_entry_share;
  if (bytes > of_disk) return false;
  CacheFiles files = files_of_cache(directory_);
  for (const auto& [time, each] : files.by_last_use) {
    if (files.bytes + bytes <= limit_ - limit_ / 8) break;
    if (remove_cache_file(each.path)) files.bytes -= each.bytes;
  }
  if (files.bytes + bytes > limit_) return false;
  room_ = std::min(limit_ / prunings_per_limit, of_disk - bytes);
  return true;
}

std::uint64_t DiskCache::used_bytes() const { return files_of_cache(directory_).bytes; }

bool DiskCache::clear() const {
  bool is_empty = true;
  for (const auto& [time, each] : files_of_cache(directory_).by_last_use)
    is_empty = remove_cache_file(each.path) && is_empty;
  return is_empty;
}

bool DiskCache::owns(const std::string& path) const {
  if (directory_.empty() || !is_within(directory_, path) || !is_within(path, base_)) return false;
  if (path == directory_) return true;
  std::error_code error;
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0 || (status.st_mode & (S_IRWXG | S_IRWXO)) != 0 ||
      is_within(std::filesystem::current_path(error).native(), path))
    return false;
  for (std::filesystem::directory_iterator each(path, error), end; each != end && !error;
       each.increment(error)) {
    if (!owns(each->path())) return false;
  }
  return !error;
}

}  // namespace piccolo::os
