#include "cache.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "piccolo/image/pull.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/disk_cache.hpp"
#include "refusal.hpp"
#include "sha256.hpp"

namespace piccolo::image {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void refuse_cache(const std::string& why) {
  throw ImageError(
      fmt::format("needs a cache, but {}; set PICCOLO_IMAGE_CACHE to a writable directory", why));
}

fs::path place_of_cache() {
  std::string place = cache_directory();
  if (place.empty()) refuse_cache("HOME is not set");
  return place;
}

bool has_size(const std::string& path, std::uint64_t bytes) noexcept {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 && static_cast<std::uint64_t>(status.st_size) == bytes;
}

std::optional<std::string> text_of_file(const std::string& path) {
  if (::access(path.c_str(), F_OK) != 0) return std::nullopt;
  return Blob::of_file(path).text();
}

void write_cache_file(const std::string& path, std::string_view bytes) {
  os::FileReplacement file(path, of_cache);
  file.write(bytes);
  file.commit();
}

}  // namespace

std::string cache_directory() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody sets it
  const char* const own = std::getenv("PICCOLO_IMAGE_CACHE");
  if (own != nullptr && *own != '\0') return fs::absolute(own);
  const std::string root = os::cache_root();
  return root.empty() ? "" : os::path_in(root, "images");
}

// Another format gets another directory, so that releases can share the cache.
Cache::Cache() : directory_(place_of_cache() / "1") {
  const std::string place = shown(place_of_cache().native());
  for (const char* const each : {"keys", "images", "packs", "files"}) {
    const std::string path = os::path_in(directory_, each);
    std::error_code error;
    fs::create_directories(path, error);
    if (!error && ::access(path.c_str(), W_OK | X_OK) != 0)
      error = {errno, std::generic_category()};
    if (error) refuse_cache(fmt::format("cannot write to {}: {}", place, error.message()));
  }
  struct statvfs mount{};
  if (::statvfs(directory_.c_str(), &mount) == 0 && (mount.f_flag & ST_NOEXEC) != 0)
    refuse_cache(place + " is mounted `noexec`");
}

Cache::Lock::Lock(const Cache& cache)
    : work_(os::path_in(cache.directory_, "work")),
      file_(::open(os::path_in(cache.directory_, "lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC,
                   DEFFILEMODE)) {
  if (!file_.valid() ||
      os::again_if_interrupted([this] { return ::flock(file_.get(), LOCK_EX); }) != 0)
    os::throw_errno("cannot lock " + cache.directory_);
  fs::remove_all(work_);
  fs::create_directory(work_);
  for (const auto& each : fs::directory_iterator(os::path_in(cache.directory_, "packs"))) {
    if (each.path().has_extension()) fs::remove(each.path());
  }
}

Cache::Lock::~Lock() {
  std::error_code ignored;
  fs::remove_all(work_, ignored);
}

std::string Cache::path_of(std::string_view kind, const std::string& digest) const {
  return fmt::format("{}/{}/{}", directory_, kind, digits_of(digest));
}

std::string Cache::pack_path(const std::string& digest) const { return path_of("packs", digest); }

std::optional<std::string> Cache::id_for(std::string_view key) const {
  std::optional<std::string> id = text_of_file(path_of("keys", sha256_of(key)));
  return id && is_digest(*id) ? id : std::nullopt;
}

std::optional<ImageIndex> Cache::find(std::string_view key) const {
  const std::optional<std::string> id = id_for(key);
  std::optional<std::string> bytes = id ? text_of_file(path_of("images", *id)) : std::nullopt;
  std::optional<ImageIndex> index = bytes ? ImageIndex::decode(std::move(*bytes)) : std::nullopt;
  const auto is_whole = [this](const Pack& each) {
    return has_size(pack_path(each.digest), each.bytes);
  };
  if (index && !std::ranges::all_of(index->packs(), is_whole)) index.reset();
  return index;
}

void Cache::add_key(std::string_view key, const std::string& id) const {
  write_cache_file(path_of("keys", sha256_of(key)), id);
}

void Cache::add_image(const std::string& id, std::string_view index) const {
  write_cache_file(path_of("images", id), index);
}

std::string Cache::file_with(const ImageIndex& index, const ImageIndex::File& file,
                             std::string_view name) const {
  constexpr std::size_t shown_bytes_max = 60;
  if (file.entry.size == 0) return file_with("");  // it shares its offset with the next file
  std::string plain_name(name.substr(0, shown_bytes_max));  // for gdb, which shows it
  std::ranges::replace_if(
      plain_name, [](unsigned char each) { return std::isalnum(each) == 0 && each != '.'; }, '-');
  const std::string& digest = index.packs().at(file.extent.layer).digest;
  const std::string directory = path_of("files", digest);
  std::string path = fmt::format("{}/{}-{}", directory, file.extent.offset, plain_name);
  if (has_size(path, file.entry.size)) return path;
  fs::create_directories(directory);
  os::FileReplacement copy(path, of_cache);
  Blob::of_file(pack_path(digest))
      .part(file.extent.offset, file.entry.size)
      .copy_to([&copy](std::string_view block) { copy.write(block); });
  copy.commit();
  return path;
}

std::string Cache::file_with(std::string_view text) const {
  std::string path = path_of("files", sha256_of(text)) + ".text";
  if (!has_size(path, text.size())) write_cache_file(path, text);
  return path;
}

}  // namespace piccolo::image
