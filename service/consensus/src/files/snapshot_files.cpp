#include "piccolo/node/store/snapshot_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>

#include "files/stored_format.hpp"
#include "piccolo/consensus/detail/snapshot_names.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/node/store/server_files.hpp"

// The file consists of its format and of slices. The first slice tells which snapshot it is, and an
// empty one is the end.

namespace piccolo::store {
namespace {

constexpr std::string_view snapshot_format = "piccolo snap 001";

// More than the longest value takes. A damaged size must not use up the memory.
constexpr std::uint64_t slice_bytes_max = std::uint64_t{64} << 20U;

struct SliceHeader {
  std::uint64_t size = 0;
  std::uint64_t checksum = 0;  // also of the size and the place
};

std::uint64_t checksum_of(std::span<const std::byte> slice, std::uint64_t offset) noexcept {
  return checksum(slice, mix(offset, slice.size()));
}

// What the file has for this slice at this offset. At offset 0, that begins with the format.
std::vector<std::byte> framed(std::span<const std::byte> slice, std::uint64_t offset) {
  const std::size_t format_bytes = offset == 0 ? snapshot_format.size() : 0;
  const SliceHeader header{slice.size(), checksum_of(slice, offset + format_bytes)};
  std::vector<std::byte> bytes(format_bytes + sizeof header + slice.size());
  std::memcpy(bytes.data(), snapshot_format.data(), format_bytes);
  std::memcpy(&bytes[format_bytes], &header, sizeof header);
  std::ranges::copy(slice, std::span(bytes).last(slice.size()).begin());
  return bytes;
}

std::vector<std::byte> described(const raft::Snapshot& snapshot) {
  const std::string configuration = raft::to_text(snapshot.configuration);
  std::vector<std::byte> bytes(sizeof snapshot.last_included + configuration.size());
  std::memcpy(bytes.data(), &snapshot.last_included, sizeof snapshot.last_included);
  std::ranges::copy(std::as_bytes(std::span(configuration)),
                    bytes.begin() + sizeof snapshot.last_included);
  return bytes;
}

std::optional<raft::Snapshot> snapshot_from(std::span<const std::byte> bytes) {
  raft::Snapshot snapshot;
  if (bytes.size() < sizeof snapshot.last_included) return std::nullopt;
  std::memcpy(&snapshot.last_included, bytes.data(), sizeof snapshot.last_included);
  std::string text(bytes.size() - sizeof snapshot.last_included, ' ');
  std::ranges::copy(bytes.subspan(sizeof snapshot.last_included),
                    std::as_writable_bytes(std::span(text)).begin());
  auto configuration = raft::configuration_from(text);
  if (!configuration) return std::nullopt;
  snapshot.configuration = std::move(*configuration);
  return snapshot;
}

}  // namespace

// ---- writing ----

SnapshotWriter::SnapshotWriter(ServerFiles& files, raft::Snapshot snapshot)
    : files_(files),
      snapshot_(std::move(snapshot)),
      path_(fmt::format("{}/new.{}", snapshots_folder, ++files.writers_)) {}

SnapshotWriter::~SnapshotWriter() {
  if (may_exist_) files_.abandoned_.push_back(path_);
}

Task<Result<void>> SnapshotWriter::write(std::span<const std::byte> slice) {
  Result<void> done;
  if (error_) done = failure(error_);
  if (done && !file_.is_open()) done = co_await begin();
  if (done && !slice.empty()) done = co_await add(slice);
  co_return co_await result(done);
}

Task<Result<void>> SnapshotWriter::finish() {
  const std::span<const std::byte> end;
  Result<void> done = co_await write(end);
  if (done) done = co_await add(end);
  if (done) done = co_await file_.sync();
  if (done) done = co_await publish();
  if (done) file_.close();
  if (done) may_exist_ = false;
  co_return co_await result(done);
}

Task<Result<void>> SnapshotWriter::begin() {
  const Result<void> done = co_await files_.remove_abandoned();
  if (!done) co_return done;
  may_exist_ = true;
  Result<File> file = co_await files_.env_.storage.open(path_, OpenMode::create_new);
  if (!file) co_return failure(file.error());
  file_ = std::move(*file);
  const std::vector<std::byte> description = described(snapshot_);
  co_return co_await add(description);
}

Task<Result<void>> SnapshotWriter::add(std::span<const std::byte> slice) {
  const std::vector<std::byte> bytes = framed(slice, size_);
  const Result<void> done = co_await file_.write_at(size_, bytes);
  size_ += bytes.size();
  co_return done;
}

Task<Result<void>> SnapshotWriter::publish() {
  Storage& storage = files_.env_.storage;
  const raft::Index index = snapshot_.last_included.index;
  if (index <= files_.snapshot_.last_included.index) co_return co_await storage.remove(path_);
  const std::string path = snapshot_path(index);
  const std::string folder(snapshots_folder);
  Result<void> done = co_await storage.rename(path_, path);
  if (done) done = co_await storage.sync_folder(folder);
  if (!done) co_return done;
  // The older one of both; another writer may have finished meanwhile.
  const raft::Index before = files_.snapshot_.last_included.index;
  files_.adopt(snapshot_);
  const raft::Index old = std::min(before, index);
  if (old == 0 || before == index) co_return done;
  const std::string old_path = snapshot_path(old);
  co_return co_await storage.remove(old_path);
}

// Frees the space after a failure.
Task<Result<void>> SnapshotWriter::result(Result<void> done) {
  if (done || error_) co_return done;
  error_ = done.error();
  if (std::exchange(may_exist_, false)) {
    file_.close();
    files_.abandoned_.push_back(path_);
    co_await files_.remove_abandoned();
  }
  co_return done;
}

// ---- reading ----

std::optional<raft::Snapshot> snapshot_at_beginning(std::span<const std::byte> file) {
  SliceHeader header;
  constexpr std::size_t begin = snapshot_format.size() + sizeof(SliceHeader);
  if (file.size() < begin) return std::nullopt;
  std::memcpy(&header, &file[snapshot_format.size()], sizeof header);
  if (header.size > file.size() - begin) return std::nullopt;
  const std::span<const std::byte> description = file.subspan(begin, header.size);
  if (!std::ranges::equal(framed(description, 0), file.first(begin + header.size)))
    return std::nullopt;
  return snapshot_from(description);
}

SnapshotReader::SnapshotReader(File file, std::string path, std::uint64_t size) noexcept
    : file_(std::move(file)), path_(std::move(path)), size_(size) {}

Task<Result<SnapshotReader>> SnapshotReader::open(Storage& storage, std::string path) {
  Result<File> file = co_await storage.open(path, OpenMode::read);
  if (!file) co_return failure(file.error());
  const Result<std::uint64_t> size = co_await file->size();
  if (!size) co_return failure(size.error());
  SnapshotReader reader(std::move(*file), std::move(path), *size);
  const Result<void> done = co_await reader.read_beginning();
  if (!done) co_return failure(done.error());
  co_return reader;
}

Task<Result<void>> SnapshotReader::read_beginning() {
  std::vector<std::byte> format(snapshot_format.size());
  const Result<std::uint64_t> got = co_await file_.read_at(0, format);
  if (!got) co_return failure(got.error());
  format.resize(*got);
  const std::error_code complaint = complaint_about_stored(format, snapshot_format);
  if (complaint == Errc::damaged_data) co_return failure(complaint);
  next_ = format.size();
  // A misdirected write can turn the version into another number, but it also destroys the first
  // slice, whose framing is the same in all versions.
  const Result<std::vector<std::byte>> description = co_await next();
  if (!description) co_return failure(description.error());
  if (complaint) co_return failure(complaint);
  auto snapshot = snapshot_from(*description);
  if (!snapshot) co_return failure(Errc::unknown_version);  // its checksum is right
  snapshot_ = std::move(*snapshot);
  beginning_ = framed(*description, 0);
  co_return Result<void>();
}

Task<Result<std::vector<std::byte>>> SnapshotReader::next() {
  offset_ = next_;
  SliceHeader header;
  Result<std::uint64_t> got =
      co_await file_.read_at(offset_, std::as_writable_bytes(std::span(&header, 1)));
  if (!got) co_return failure(got.error());
  const std::uint64_t begin = offset_ + sizeof header;
  if (*got < sizeof header || header.size > std::min(size_ - begin, slice_bytes_max))
    co_return failure(Errc::damaged_data);
  std::vector<std::byte> slice(header.size);
  if (header.size > 0) got = co_await file_.read_at(begin, slice);
  if (!got) co_return failure(got.error());
  if (checksum_of(slice, offset_) != header.checksum) co_return failure(Errc::damaged_data);
  if (header.size > 0) next_ = begin + header.size;  // the end stays the end
  co_return slice;
}

Task<Result<std::vector<std::byte>>> SnapshotReader::next_part() {
  if (!beginning_.empty() || is_copied_) co_return std::exchange(beginning_, {});
  const Result<std::vector<std::byte>> slice = co_await next();
  if (!slice) co_return failure(slice.error());
  is_copied_ = slice->empty();
  co_return framed(*slice, offset_);
}

std::string SnapshotReader::place() const { return fmt::format("{}, offset {}", path_, offset_); }

}  // namespace piccolo::store
