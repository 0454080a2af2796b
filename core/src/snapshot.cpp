// A snapshot file is a header and a series of slices, each followed by its checksum. Each checksum
// is seeded with the one before, and the header has the last one. So a slice that is missing, out
// of order or from another snapshot is noticed too. The header is written last.

#include "piccolo/core/snapshot.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>
#include <vector>

#include "piccolo/core/checksum.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/file_format.hpp"

namespace piccolo {
namespace {

constexpr std::string_view snapshot_format = "piccolo blob 001";
constexpr std::size_t slice_bytes = std::size_t{256} << 10U;
constexpr std::size_t checksum_bytes = sizeof(std::uint64_t);
// One large sync at the end would hold up the syncs of other files, such as that of a log.
constexpr std::uint64_t slices_per_sync = 16;

struct SnapshotHeader {
  std::uint64_t computed_checksum() const noexcept {
    return checksum(std::as_bytes(std::span(this, 1)).first(sizeof *this - checksum_bytes));
  }
  std::uint64_t file_size() const noexcept {
    return sizeof *this + size + (size + slice_bytes - 1) / slice_bytes * checksum_bytes;
  }

  std::array<char, snapshot_format.size()> format{};
  std::uint64_t size = 0;           // of the content
  std::uint64_t last_checksum = 0;  // of the slices so far
  std::uint64_t own_checksum = 0;   // of the fields above
};

Task<Result<SnapshotHeader>> read_snapshot_header(File& file) {
  SnapshotHeader header;
  const auto bytes = std::as_writable_bytes(std::span(&header, 1));
  const Result<std::uint64_t> got = co_await file.read_at(0, bytes);
  if (!got) co_return failure(got.error());
  if (const std::error_code error = complaint_about_format(bytes.first(*got), snapshot_format))
    co_return failure(error);
  if (*got != bytes.size() || header.own_checksum != header.computed_checksum())
    co_return failure(Errc::damaged_data);
  co_return header;
}

// Lets one call run at a time, and none after one has failed or was destroyed where it waited.
class CallGate {
 public:
  explicit CallGate(Errc if_pending) noexcept : if_pending_(if_pending) {}

  template <class T>
  Task<Result<T>> run(Task<Result<T>> call) {
    if (error_) co_return failure(error_);
    error_ = if_pending_;
    Result<T> result = co_await std::move(call);
    error_ = result ? std::error_code() : result.error();
    co_return result;
  }

 private:
  const Errc if_pending_;
  std::error_code error_;
};

}  // namespace

// ---- writing ----

class SnapshotWriter::Impl {
 public:
  Impl(Storage& storage, std::string path)
      : storage_(storage), path_(std::move(path)), new_path_(path_ + ".new") {
    snapshot_format.copy(header_.format.data(), header_.format.size());
  }

  Task<Result<void>> write(std::span<const std::byte> bytes);
  Task<Result<void>> commit();

  CallGate gate{Errc::concurrent_write};

 private:
  Task<Result<void>> create_file();
  Task<Result<void>> write_slice();
  Task<Result<void>> check_name();

  Storage& storage_;
  const std::string path_;
  const std::string new_path_;
  File file_;
  SnapshotHeader header_;  // of the slices that have been written
  std::vector<std::byte> slice_;
  bool is_committed_ = false;
};

// Always a new file, because the disk may still be working on that of a canceled writer.
Task<Result<void>> SnapshotWriter::Impl::create_file() {
  if (file_.is_open()) co_return Result<void>();
  const Result<void> removed = co_await storage_.remove(new_path_);
  if (!removed && removed.error() != std::errc::no_such_file_or_directory) co_return removed;
  Result<File> file = co_await storage_.open(new_path_, OpenMode::create_new);
  if (!file) co_return failure(file.error());
  file_ = std::move(*file);
  co_return Result<void>();
}

Task<Result<void>> SnapshotWriter::Impl::write_slice() {
  Result<void> done = co_await create_file();
  if (!done || slice_.empty()) co_return done;
  const std::uint64_t offset = header_.file_size();
  header_.size += slice_.size();
  header_.last_checksum = checksum(slice_, header_.last_checksum);
  const auto sum = std::as_bytes(std::span(&header_.last_checksum, 1));
  slice_.insert(slice_.end(), sum.begin(), sum.end());
  if (header_.size % (slices_per_sync * slice_bytes) == 0) {
    done = co_await file_.write_and_sync(offset, slice_);
  } else {
    done = co_await file_.write_at(offset, slice_);
  }
  slice_.clear();
  if (!done && done.error() == std::errc::no_space_on_device) {
    file_.close();  // the node may need the space for its log
    co_await storage_.remove(new_path_);
  }
  co_return done;
}

Task<Result<void>> SnapshotWriter::Impl::write(std::span<const std::byte> bytes) {
  if (is_committed_) co_return failure(std::errc::bad_file_descriptor);
  Fiber* const fiber = co_await this_fiber();
  if (fiber->gives_up()) co_return failure(std::errc::operation_canceled);
  while (!bytes.empty()) {
    const auto part = bytes.first(std::min(bytes.size(), slice_bytes - slice_.size()));
    slice_.insert(slice_.end(), part.begin(), part.end());
    bytes = bytes.subspan(part.size());
    if (slice_.size() < slice_bytes) break;
    const Result<void> written = co_await write_slice();
    if (!written) co_return written;
  }
  co_return Result<void>();
}

// A second writer would have taken the name for its own file, which must not replace a good one.
Task<Result<void>> SnapshotWriter::Impl::check_name() {
  Result<File> named = co_await storage_.open(new_path_, OpenMode::read);
  if (!named) co_return failure(named.error());
  const Result<SnapshotHeader> found = co_await read_snapshot_header(*named);
  if (!found && found.error() != Errc::damaged_data) co_return failure(found.error());
  if (!found || found->own_checksum != header_.own_checksum)
    co_return failure(Errc::concurrent_write);
  co_return Result<void>();
}

Task<Result<void>> SnapshotWriter::Impl::commit() {
  if (std::exchange(is_committed_, true)) co_return failure(std::errc::bad_file_descriptor);
  Result<void> done = co_await write_slice();
  header_.own_checksum = header_.computed_checksum();
  if (done) done = co_await file_.write_and_sync(0, std::as_bytes(std::span(&header_, 1)));
  file_.close();
  if (done) done = co_await check_name();
  if (done) done = co_await storage_.rename(new_path_, path_);
  if (done) done = co_await storage_.sync_directory(folder_of(path_));
  co_return done;
}

SnapshotWriter::SnapshotWriter(Storage& storage, std::string path)
    : impl_(std::make_unique<Impl>(storage, std::move(path))) {}

SnapshotWriter::~SnapshotWriter() = default;

Task<Result<void>> SnapshotWriter::write(std::span<const std::byte> bytes) {
  return impl_->gate.run(impl_->write(bytes));
}

Task<Result<void>> SnapshotWriter::write(std::string_view text) {
  return write(std::as_bytes(std::span(text)));
}

Task<Result<void>> SnapshotWriter::commit() { return impl_->gate.run(impl_->commit()); }

// ---- reading ----

class SnapshotReader::Impl {
 public:
  Impl(Storage& storage, std::string path) noexcept : storage_(storage), path_(std::move(path)) {}

  Task<Result<std::uint64_t>> open();
  Task<Result<std::size_t>> read(std::span<std::byte> buffer);

  CallGate gate{Errc::concurrent_read};

 private:
  Task<Result<void>> read_slice();

  Storage& storage_;
  const std::string path_;
  File file_;
  SnapshotHeader header_;
  SnapshotHeader verified_;  // of the slices that have been read
  std::vector<std::byte> slice_;
  std::span<const std::byte> unread_;  // the part of `slice_` that the program has not got yet
};

Task<Result<std::uint64_t>> SnapshotReader::Impl::open() {
  if (file_.is_open()) co_return header_.size;
  Result<File> file = co_await storage_.open(path_, OpenMode::read);
  if (!file) co_return failure(file.error());
  const Result<SnapshotHeader> header = co_await read_snapshot_header(*file);
  if (!header) co_return failure(header.error());
  const Result<std::uint64_t> size = co_await file->size();
  if (!size) co_return failure(size.error());
  if (header->size > *size || header->file_size() != *size) co_return failure(Errc::damaged_data);
  // The writer may have been killed after it renamed the file, and before that was durable.
  const Result<void> synced = co_await storage_.sync_directory(folder_of(path_));
  if (!synced) co_return failure(synced.error());
  file_ = std::move(*file);
  header_ = *header;
  co_return header_.size;
}

Task<Result<void>> SnapshotReader::Impl::read_slice() {
  const std::size_t size = std::min<std::uint64_t>(header_.size - verified_.size, slice_bytes);
  slice_.resize(size + checksum_bytes);
  const Result<std::uint64_t> got = co_await file_.read_at(verified_.file_size(), slice_);
  if (!got) co_return failure(got.error());
  std::uint64_t stored = 0;
  std::memcpy(&stored, &slice_[size], checksum_bytes);
  unread_ = std::span(slice_).first(size);
  verified_.size += size;
  verified_.last_checksum = checksum(unread_, verified_.last_checksum);
  const bool is_last = verified_.size == header_.size;
  if (*got != slice_.size() || stored != verified_.last_checksum ||
      (is_last && stored != header_.last_checksum))
    co_return failure(Errc::damaged_data);
  co_return Result<void>();
}

Task<Result<std::size_t>> SnapshotReader::Impl::read(std::span<std::byte> buffer) {
  if (!file_.is_open()) {
    const Result<std::uint64_t> opened = co_await open();
    if (!opened) co_return failure(opened.error());
  }
  std::size_t filled = 0;
  while (filled < buffer.size() && (!unread_.empty() || verified_.size < header_.size)) {
    if (unread_.empty()) {
      const Result<void> got = co_await read_slice();
      if (!got) co_return failure(got.error());
    }
    const std::size_t count = std::min(unread_.size(), buffer.size() - filled);
    std::memcpy(&buffer[filled], unread_.data(), count);
    unread_ = unread_.subspan(count);
    filled += count;
  }
  co_return filled;
}

SnapshotReader::SnapshotReader(Storage& storage, std::string path)
    : impl_(std::make_unique<Impl>(storage, std::move(path))) {}

SnapshotReader::~SnapshotReader() = default;

Task<Result<std::uint64_t>> SnapshotReader::open() { return impl_->gate.run(impl_->open()); }

Task<Result<std::size_t>> SnapshotReader::read(std::span<std::byte> buffer) {
  return impl_->gate.run(impl_->read(buffer));
}

}  // namespace piccolo
