#include "fs/page_cache.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <vector>

#include "memory/machine_limits.hpp"

namespace piccolo::posix {
namespace {

constexpr std::uint64_t file_page = HostDisk::page_bytes;
constexpr std::uint64_t chunk_bytes = 16 * file_page;

constexpr std::uint64_t round_up_to_page(std::uint64_t offset) noexcept {
  return (offset + file_page - 1) / file_page * file_page;
}

// Fills the buffer, unless the file ends before.
std::int64_t read_real(int file, std::uint64_t offset, std::span<std::byte> into) noexcept {
  std::size_t done = 0;
  while (done < into.size()) {
    const ssize_t got =
        ::pread(file, into.data() + done, into.size() - done, static_cast<off_t>(offset + done));
    if (got < 0 && errno != EINTR) return -errno;
    if (got == 0) break;
    if (got > 0) done += static_cast<std::size_t>(got);
  }
  return static_cast<std::int64_t>(done);
}

// A comparison of the whole file takes about a thousandth of this in real time. Write-back may come
// 5 s earlier than `write_back_time`, so stores are never dated too early.
Duration time_between_comparisons(std::uint64_t pages) noexcept {
  const Duration time = std::chrono::microseconds(400) * static_cast<std::int64_t>(pages);
  return std::clamp<Duration>(time, std::chrono::milliseconds(1), std::chrono::seconds(5));
}

}  // namespace

PageCache::~PageCache() {
  if (node_.names > 0) collect_stores();
}

// ---- originals ----

std::int64_t PageCache::open_original() {
  if (!is_original() || original_.valid()) return 0;
  if (!store_.real_files) return -EIO;
  os::TreeContent content = store_.real_files->content(metadata_.origin.path);
  if (content.error != 0) return -content.error;
  metadata_.origin.size = content.size;
  original_file_ = std::move(content.file);
  const int links = is_real_memfd(original_file_) ? 0 : O_NOFOLLOW;
  original_ = os::FileDescriptor(
      ::open(original_file_.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY | links));
  if (!original_.valid()) note_if_input_is_lost();
  return original_.valid() ? 0 : -errno;
}

std::int64_t PageCache::copy_original() {
  if (!is_original()) return 0;
  if (const std::int64_t opened = open_original(); opened < 0) return opened;
  std::vector<std::byte> content(metadata_.origin.size);
  const std::int64_t got = read_real(original_.get(), 0, content);
  if (got < 0) return got;
  store_.disk.add_old_content(node_, std::span(content).first(static_cast<std::size_t>(got)));
  metadata_.origin.is_copied = true;
  return 0;
}

// ---- content ----

std::uint64_t PageCache::size() const noexcept {
  return is_original() ? metadata_.origin.size : HostDisk::size(node_);
}

std::uint64_t PageCache::used_pages() const noexcept {
  return is_original() ? round_up_to_page(size()) / file_page : HostDisk::used_pages(node_);
}

std::uint64_t PageCache::find(std::uint64_t offset, int what) {
  if (is_original()) return what == SEEK_DATA ? offset : size();
  collect_stores({offset});
  return what == SEEK_DATA ? HostDisk::next_data(node_, offset)
                           : HostDisk::next_hole(node_, offset);
}

std::int64_t PageCache::read(Env* env, std::uint64_t offset, std::span<std::byte> into) {
  if (offset >= size() || into.empty()) return 0;
  into = into.first(std::min<std::uint64_t>(into.size(), size() - offset));
  if (is_original()) {
    if (env != nullptr && store_.disk.fails_reads(*env)) return -EIO;
    return read_real(original_.get(), offset, into);
  }
  collect_stores({offset, offset + into.size()});
  if (env == nullptr) return static_cast<std::int64_t>(HostDisk::peek(node_, offset, into));
  return store_.disk.read(*env, node_, offset, into);
}

std::int64_t PageCache::write(Env& env, std::uint64_t offset, std::span<const std::byte> data) {
  const std::uint64_t before = size();
  collect_stores({offset, offset + data.size()});
  const std::int64_t written = store_.disk.write(env, node_, offset, data);
  if (written > 0) update_memfd(before, {offset, offset + static_cast<std::uint64_t>(written)});
  return written;
}

std::int64_t PageCache::resize(Env& env, std::uint64_t new_size) {
  const std::uint64_t before = size();
  collect_stores({new_size});
  const std::int64_t resized = store_.disk.resize(env, node_, new_size);
  update_memfd(before, {0, 0});
  return resized;
}

std::int64_t PageCache::punch_hole(Env& env, Extent extent) {
  collect_stores(extent);
  const std::int64_t punched = store_.disk.punch_hole(env, node_, extent);
  if (punched == 0 && memfd_) {
    ::fallocate(memfd(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                static_cast<off_t>(extent.begin), static_cast<off_t>(extent.end - extent.begin));
  }
  return punched;
}

// ---- mappings ----

void PageCache::update_memfd(std::uint64_t size_before, Extent changed) {
  if (!memfd_) return;
  const std::uint64_t end = size();
  if (end > size_before && !may_have_file_size(end)) return memfd_.reset();
  if (end != size_before && !memfd_->resize(end)) return;
  // A program may have stored something after the old end, which is no part of the file.
  if (end > size_before) update_memfd(end, {size_before, round_up_to_page(size_before)});
  changed.end = std::min(changed.end, end);
  if (changed.begin >= changed.end) return;
  std::vector<std::byte> chunk(std::min(chunk_bytes, changed.end - changed.begin));
  for (std::uint64_t at = changed.begin; at < changed.end; at += chunk.size()) {
    const auto part =
        std::span(chunk).first(std::min<std::uint64_t>(chunk.size(), changed.end - at));
    HostDisk::peek(node_, at, part);
    if (::pwrite(memfd(), part.data(), part.size(), static_cast<off_t>(at)) < 0) return;
  }
}

std::int64_t PageCache::host_descriptor() {
  if (is_original()) {
    const std::int64_t opened = open_original();
    return opened < 0 ? opened : original_.get();
  }
  if (memfd_) return memfd();
  if (!memfd_.emplace("page cache").valid()) {
    note_if_out_of_descriptors();
    memfd_.reset();
    return -ENOMEM;
  }
  update_memfd(0, {0, 0});
  for (std::uint64_t at = HostDisk::next_data(node_, 0); at < size();) {
    const std::uint64_t hole = HostDisk::next_hole(node_, at);
    update_memfd(size(), {at, hole});
    at = HostDisk::next_data(node_, hole);
  }
  return memfd();
}

void PageCache::begin_stores() {
  may_have_stores_ = true;
  if (writable_mappings_++ > 0 || store_.disk.is_in_memory()) return;
  since_.reset();
  store_.mapped_for_writing.push_back(this);
}

// In memory nothing can be lost, so the stores stay in the memfd until they are needed.
void PageCache::end_stores() {
  if (--writable_mappings_ > 0 || store_.disk.is_in_memory()) return;
  std::erase(store_.mapped_for_writing, this);
  collect_stores();
  may_have_stores_ = false;
}

void PageCache::before_stores(Env& env) {
  const TimePoint now = HostDisk::now(env);
  if (since_ && now < next_comparison_) return;
  if (since_) collect_stores();
  since_ = now;
  wall_since_ = file_time(env);
  next_comparison_ = now + time_between_comparisons(used_pages());
}

void PageCache::collect_stores(Extent extent) {
  if (!may_have_stores_) return;
  extent = {extent.begin / file_page * file_page, std::min(round_up_to_page(extent.end), size())};
  if (extent.end <= extent.begin + chunk_bytes) return collect_all_of(extent);
  // The holes of the memfd were never touched.
  while (extent.begin < extent.end) {
    const off_t data = ::lseek(memfd(), static_cast<off_t>(extent.begin), SEEK_DATA);
    const off_t hole = data < 0 ? data : ::lseek(memfd(), data, SEEK_HOLE);
    if (hole < 0) return;
    extent.begin = std::min(static_cast<std::uint64_t>(hole), extent.end);
    collect_all_of({static_cast<std::uint64_t>(data), extent.begin});
  }
}

void PageCache::collect_all_of(Extent extent) {
  if (extent.begin >= extent.end) return;
  std::vector<std::byte> chunk(std::min(chunk_bytes, extent.end - extent.begin));
  for (std::uint64_t at = extent.begin; at < extent.end; at += chunk.size()) {
    const auto part =
        std::span(chunk).first(std::min<std::uint64_t>(chunk.size(), extent.end - at));
    if (read_real(memfd(), at, part) != static_cast<std::int64_t>(part.size())) return;
    const bool differs = store_.disk.write_changes(node_, at, part, since_.value_or(TimePoint()));
    if (differs && is_earlier(metadata_.modified, wall_since_))
      metadata_.modified = metadata_.changed = wall_since_;
  }
}

}  // namespace piccolo::posix
