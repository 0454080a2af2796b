#include "piccolo/core/record_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>

#include "log_entry.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/file_format.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace {

constexpr std::uint64_t page_bytes = 4096;

// Until the next attempt to get space on a full disk.
constexpr Duration retry_pause = std::chrono::milliseconds(500);

// Nothing has changed on the disk, and the same can succeed later.
bool is_shortage(const std::error_code& error) noexcept {
  return error == std::errc::no_space_on_device || error == std::errc::too_many_files_open ||
         error == std::errc::too_many_files_open_in_system;
}

constexpr std::size_t segment_digits = 10;

// 0 for other files.
std::uint32_t segment_of(std::string_view name) noexcept {
  std::uint32_t segment = 0;
  const char* const end = name.data() + name.size();
  const auto [parsed, error] = std::from_chars(name.data(), end, segment);
  return error == std::errc() && parsed == end && name.size() == segment_digits ? segment : 0;
}

}  // namespace

RecordLog::RecordLog(Env& env, std::string folder, std::uint64_t segment_bytes,
                     std::uint64_t reserve_bytes)
    : executor_(env.executor),
      storage_(env.storage),
      clock_(env.clock),
      folder_(std::move(folder)),
      new_path_(folder_ + "/new"),
      segment_bytes_(segment_bytes),
      reserve_bytes_(reserve_bytes),
      error_(std::make_error_code(std::errc::bad_file_descriptor)) {}

RecordLog::~RecordLog() {
  writer_.reset();
  error_ = std::make_error_code(std::errc::operation_canceled);
  wake_waiting();
}

RecordLog::Extent RecordLog::extent() const noexcept {
  return has_segments() ? Extent{segments_.rbegin()->first, last_segment_bytes_} : Extent();
}

std::string RecordLog::path_of(std::uint32_t segment) const {
  return fmt::format("{}/{:0{}}", folder_, segment, segment_digits);
}

std::error_code RecordLog::damaged(std::uint32_t segment, std::uint64_t offset) {
  damage_ = fmt::format("{}, offset {}", path_of(segment), offset);
  return make_error_code(Errc::damaged_data);
}

// ---- opening ----

Task<Result<void>> RecordLog::open() { return open(Extent()); }

Task<Result<void>> RecordLog::open(Extent known) {
  if (durable_changes_ != changes_) co_return failure(Errc::concurrent_write);
  writer_.reset();
  error_ = std::make_error_code(std::errc::bad_file_descriptor);
  forget_records();
  const Result<void> recovered = co_await recover(known);
  if (!recovered) forget_records();
  next_ = end();
  queued_drop_ = written_drop_ = UINT64_MAX;
  is_full_ = false;
  error_ = recovered ? std::error_code() : recovered.error();
  if (recovered) start_writer();
  co_return recovered;
}

void RecordLog::forget_records() noexcept {
  segments_.clear();
  records_.clear();
  first_ = 1;
}

Task<Result<void>> RecordLog::recover(Extent known) {
  Result<void> done = co_await storage_.create_folder(folder_);
  if (!done && done.error() != std::errc::file_exists) co_return done;
  const std::string parent(folder_of(folder_));
  done = co_await storage_.sync_folder(parent);
  if (!done) co_return done;
  const Result<std::vector<FolderEntry>> entries = co_await storage_.list(folder_);
  if (!entries) co_return failure(entries.error());
  std::uint32_t segment = 0;
  std::uint32_t newest = 0;
  for (const FolderEntry& entry : *entries) {
    newest = std::max(newest, segment_of(entry.name));
    if (segment == 0) segment = newest;
  }
  if (newest < known.segment)
    co_return failure(damaged(static_cast<std::uint32_t>(known.segment), 0));
  for (; segment != 0 && segment <= newest; ++segment) {
    done = co_await recover_segment(segment, segment == newest, known);
    if (!done) co_return done;
  }
  co_return co_await storage_.sync_folder(folder_);
}

Task<Result<void>> RecordLog::recover_segment(std::uint32_t segment, bool is_last, Extent known) {
  const std::string path = path_of(segment);
  Result<File> file = co_await storage_.open(path, OpenMode::write);
  if (!file && file.error() == std::errc::no_such_file_or_directory)
    co_return failure(damaged(segment, 0));
  if (!file) co_return failure(file.error());
  const Result<std::uint64_t> size = co_await file->size();
  if (!size) co_return failure(size.error());
  std::vector<std::byte> content(*size);
  const Result<std::uint64_t> got = co_await file->read_at(0, content);
  if (!got) co_return failure(got.error());

  const std::error_code complaint = complaint_about_format(content, log_format);
  if (complaint == Errc::unknown_version) co_return failure(complaint);
  std::uint64_t end = 0;
  if (!complaint) {
    end = apply_all(content, segment, log_format.size());
  }
  if (segment == known.segment && end < known.bytes) co_return failure(damaged(segment, end));
  const bool is_empty = end <= log_format.size();
  // Older segments are only removed when this one has a durable batch.
  const bool was_durable = !is_last || was_durable_at(content, segment, end) ||
                           (is_empty && segments_.empty() && segment != 1);
  if (was_durable && (is_empty || end < content.size())) co_return failure(damaged(segment, end));
  if (is_empty) co_return co_await storage_.remove(path);
  if (is_last) {
    const Result<void> repaired = co_await repair_end(&*file, content, end);
    if (!repaired) co_return repaired;
  }
  segments_.emplace(segment, std::move(*file));
  last_segment_bytes_ = end;
  reserved_ = content.size();
  co_return Result<void>();
}

// The process may have been killed before the last batch was durable. And a sync that failed may
// have left pages in memory that later syncs do not write. So the batch is written once more, and
// zeros over what is left of an incomplete one behind it.
Task<Result<void>> RecordLog::repair_end(File* file, std::span<std::byte> content,
                                         std::uint64_t end) {
  const auto written = content.first(end_of_content(content, end));
  std::ranges::fill(written.subspan(end), std::byte(0));
  co_return co_await file->write_and_sync(last_batch_, written.subspan(last_batch_));
}

// Applies the entries of a file from `offset` on. Gives the offset of the first that is not intact,
// or does not continue the log.
std::uint64_t RecordLog::apply_all(std::span<const std::byte> file, std::uint32_t segment,
                                   std::uint64_t offset) {
  while (const auto entry = intact_entry_at(file.subspan(offset), segment, offset)) {
    if (!apply(*entry, segment, offset)) break;
    offset += bytes_of(entry->size);
  }
  return offset;
}

// False if there are records missing before it.
bool RecordLog::apply(const LogEntry& entry, std::uint32_t segment, std::uint64_t offset) {
  const bool is_first = entry.kind == LogEntry::segment && segments_.empty();
  if (entry.kind == LogEntry::restart || is_first) {
    restart_at(entry.number);
  } else if (entry.number != end()) {
    return false;
  }
  if (entry.kind == LogEntry::record) records_.push_back({offset, segment, entry.size});
  if (entry.begins_batch != 0) last_batch_ = offset;
  return true;
}

void RecordLog::restart_at(std::uint64_t number) {
  if (number < first_ || number > end()) {
    first_ = number;
    records_.clear();
  } else {
    records_.resize(number - first_);
  }
}

// ---- changes ----

Task<Result<std::uint64_t>> RecordLog::append(std::span<const std::byte> record) {
  const std::uint64_t number = add(record);
  const Result<void> durable = co_await sync();
  if (!durable) co_return failure(durable.error());
  co_return number;
}

std::uint64_t RecordLog::add(std::span<const std::byte> record) {
  PICCOLO_ASSERT(record.size() <= UINT32_MAX, "a record of a log must be smaller than 4 GiB");
  change(record, true);
  return next_++;
}

void RecordLog::drop_from(std::uint64_t number) {
  next_ = number;
  queued_drop_ = std::min(queued_drop_, number);
  change({}, false);
}

void RecordLog::change(std::span<const std::byte> record, bool adds) {
  if (error_) return;
  if (queue_.empty()) wake_writer_.try_send({});  // it continues when the caller waits
  append_entry(queue_, adds ? LogEntry::record : LogEntry::restart, next_, record);
  ++changes_;
}

void RecordLog::start_writer() {
  executor_.reserve_for_new_fiber();
  const std::uint64_t id = mix(mix(executor_.seed(), site_hash(folder_)), ++writers_);
  FiberOwner& owner = *this;
  writer_ = std::make_unique<Fiber>(executor_, owner, write_changes(), id);
  executor_.post(*writer_);
}

void SyncOperation::start() {
  if (log_.error_) return finish(failure(log_.error_));
  if (changes_ <= log_.durable_changes_) return complete({});
  fiber_->begins_work();
  log_.waiting_.push(*this);
}

void RecordLog::wake_waiting() noexcept {
  for (SyncOperation* next = waiting_.front(); next != nullptr;) {
    SyncOperation& waiting = *std::exchange(next, next->next);
    if (!error_ && waiting.changes_ > durable_changes_) continue;
    waiting_.erase(waiting);
    waiting.complete(error_ ? Result<void>(failure(error_)) : Result<void>());
  }
}

Task<void> RecordLog::write_changes() {
  std::vector<std::byte> batch;
  for (;;) {
    Result<void> done = co_await wait_for_changes();
    const std::uint64_t changes = changes_;
    batch.clear();
    batch.swap(queue_);
    written_drop_ = std::exchange(queued_drop_, UINT64_MAX);
    if (done) done = co_await get_space(batch.size());
    while (done && !has_space(batch.size())) {
      done = co_await clock_.sleep_for(retry_pause);
      if (done) done = co_await get_space(batch.size());
    }
    if (!done) co_return refuse_changes(done.error());
    auto& [segment, file] = *segments_.rbegin();
    add_checksums(batch, segment, last_segment_bytes_);
    done = co_await file.write_and_sync(last_segment_bytes_, batch);
    if (!done) co_return refuse_changes(done.error());
    apply_batch(batch, segment);
    written_drop_ = UINT64_MAX;
    durable_changes_ = changes;
    wake_waiting();
  }
}

// Tries to get space meanwhile, if the disk is full.
Task<Result<void>> RecordLog::wait_for_changes() {
  Result<void> done;
  while (done && queue_.empty()) {
    if (is_full_) {
      co_await with_timeout(clock_, retry_pause, wake_writer_.receive());
      done = co_await get_space(0);
    } else {
      co_await wake_writer_.receive();
    }
  }
  co_return done;
}

bool RecordLog::has_space(std::uint64_t batch) const noexcept {
  return !segments_.empty() && last_segment_bytes_ + batch <= reserved_;
}

// Also succeeds if the disk is full. Then the reserve may be enough for the batch.
Task<Result<void>> RecordLog::get_space(std::uint64_t batch) {
  Result<void> done;
  if (segments_.empty() || last_segment_bytes_ >= segment_bytes_) done = co_await begin_segment();
  if (done && last_segment_bytes_ + batch + reserve_bytes_ > reserved_)
    done = co_await extend_segment(last_segment_bytes_ + batch + reserve_bytes_);
  is_full_ = !done && is_shortage(done.error());
  if (is_full_) co_return Result<void>();
  co_return done;
}

// Gets more than needed: writing over zeros is faster.
Task<Result<void>> RecordLog::extend_segment(std::uint64_t needed) {
  File& file = segments_.rbegin()->second;
  std::uint64_t size = std::min(segment_bytes_ + reserve_bytes_, 2 * needed + page_bytes);
  size = std::max(size, needed);
  Result<void> done = co_await file.allocate(size);
  if (!done && is_shortage(done.error()) && size > needed) {
    size = needed;
    done = co_await file.allocate(size);
  }
  if (done) reserved_ = size;
  co_return done;
}

// With an empty batch, so that older segments can be removed. A shortage leaves the old segment as
// it is, with its reserve.
Task<Result<void>> RecordLog::begin_segment() {
  const std::uint32_t segment = segments_.empty() ? 1 : segments_.rbegin()->first + 1;
  std::vector<std::byte> batch;
  append_entry(batch, LogEntry::segment, end(), {});
  add_checksums(batch, segment, log_format.size());
  Result<void> done;
  if (!segments_.empty()) done = co_await check_last_batch();
  if (!done) co_return done;
  Result<File> file = co_await create_segment(batch);
  if (!file) co_return failure(file.error());
  if (!segments_.empty()) {
    File& last = segments_.rbegin()->second;
    done = co_await last.truncate(last_segment_bytes_);
    if (done) done = co_await last.sync();
  }
  const std::string path = path_of(segment);
  if (done) done = co_await storage_.rename(new_path_, path);
  if (done) done = co_await storage_.sync_folder(folder_);
  if (!done) co_return done;
  last_segment_bytes_ = log_format.size();
  apply_batch(batch, segment);
  segments_.emplace(segment, std::move(*file));
  reserved_ = last_segment_bytes_ + reserve_bytes_;
  co_return done;
}

// A truncation erases a write that was misdirected into the reserve. If a power loss then restored
// the old size, the gap would look like a batch that was never written.
Task<Result<void>> RecordLog::check_last_batch() {
  auto& [segment, file] = *segments_.rbegin();
  std::vector<std::byte> batch(last_segment_bytes_ - last_batch_);
  const Result<std::uint64_t> got = co_await file.read_at(last_batch_, batch);
  if (!got) co_return failure(got.error());
  for (std::uint64_t offset = last_batch_; offset < last_segment_bytes_;) {
    const auto rest = std::span(batch).subspan(offset - last_batch_);
    const auto entry = intact_entry_at(rest, segment, offset);
    if (!entry) co_return failure(damaged(segment, offset));
    offset += bytes_of(entry->size);
  }
  co_return Result<void>();
}

// Without its name, and with the reserve.
Task<Result<File>> RecordLog::create_segment(std::span<const std::byte> first_batch) {
  // An earlier attempt may have left it.
  Result<void> done = co_await storage_.remove(new_path_);
  if (!done && done.error() != std::errc::no_such_file_or_directory)
    co_return failure(done.error());
  Result<File> file = co_await storage_.open(new_path_, OpenMode::create_new);
  if (!file) co_return file;
  const auto format = std::as_bytes(std::span(log_format));
  done = co_await file->allocate(format.size() + first_batch.size() + reserve_bytes_);
  if (done) done = co_await file->write_at(0, format);
  if (done) done = co_await file->write_and_sync(format.size(), first_batch);
  if (done) co_return file;
  file->close();
  co_await storage_.remove(new_path_);
  co_return failure(done.error());
}

// It is durable.
void RecordLog::apply_batch(std::span<const std::byte> batch, std::uint32_t segment) {
  while (!batch.empty()) {
    const LogEntry entry = first_of(batch);
    apply(entry, segment, last_segment_bytes_);
    batch = batch.subspan(bytes_of(entry.size));
    last_segment_bytes_ += bytes_of(entry.size);
  }
}

void RecordLog::fiber_finished(Fiber& fiber) noexcept {
  const bool failed = fiber.exception() != nullptr;
  writer_.reset();
  if (failed) refuse_changes(std::make_error_code(std::errc::not_enough_memory));
}

void RecordLog::refuse_changes(std::error_code why) noexcept {
  error_ = why;
  queue_.clear();
  durable_changes_ = changes_;
  wake_waiting();
}

// ---- reading ----

Task<Result<std::vector<std::byte>>> RecordLog::read(std::uint64_t number) {
  Result<std::vector<std::vector<std::byte>>> records = co_await read_from(number, 0);
  if (!records) co_return failure(records.error());
  co_return std::move(records->front());
}

Task<Result<std::vector<std::vector<std::byte>>>> RecordLog::read_from(std::uint64_t number,
                                                                       std::uint64_t bytes_max) {
  if (number < first_ || number >= end()) co_return failure(std::errc::result_out_of_range);
  // They follow each other on the disk.
  const std::vector<Place> places = neighbours(number, bytes_max);
  const std::uint64_t begin = places.front().offset;
  std::vector<std::byte> bytes(places.back().offset + bytes_of(places.back().size) - begin);
  File& file = segments_.find(places.front().segment)->second;
  const Result<std::uint64_t> got = co_await file.read_at(begin, bytes);
  if (number < first_) co_return failure(std::errc::result_out_of_range);  // dropped meanwhile
  if (!got) co_return failure(got.error());
  std::vector<std::vector<std::byte>> records;
  for (const Place& place : places) {
    const auto entry = std::span(bytes).subspan(place.offset - begin);
    if (!intact_entry_at(entry, place.segment, place.offset))
      co_return failure(damaged(place.segment, place.offset));
    const auto record = entry.subspan(sizeof(LogEntry), place.size);
    records.emplace_back(record.begin(), record.end());
  }
  co_return records;
}

std::vector<RecordLog::Place> RecordLog::neighbours(std::uint64_t number,
                                                    std::uint64_t bytes_max) const {
  std::vector<Place> places;
  for (std::uint64_t bytes = 0; number < end(); ++number) {
    const Place& place = records_[number - first_];
    bytes += bytes_of(place.size);
    const bool follows = places.empty() || (place.segment == places.front().segment &&
                                            place.offset > places.back().offset);
    if (!follows || (!places.empty() && bytes > bytes_max)) break;
    places.push_back(place);
  }
  return places;
}

Task<Result<void>> RecordLog::drop_before(std::uint64_t number) {
  if (segments_.empty()) co_return Result<void>();
  std::uint32_t kept = segments_.rbegin()->first;
  if (!records_.empty() && number < end())
    kept = records_[std::max(number, first_) - first_].segment;
  for (; !records_.empty() && records_.front().segment < kept; ++first_) records_.pop_front();
  while (segments_.begin()->first < kept) {
    const std::uint32_t segment = segments_.begin()->first;
    const std::string path = path_of(segment);
    Result<void> done = co_await storage_.remove(path);
    // An earlier call that was canceled may have removed it.
    if (!done && done.error() != std::errc::no_such_file_or_directory) co_return done;
    // One after the other, so that a power loss leaves no gap.
    done = co_await storage_.sync_folder(folder_);
    if (!done) co_return done;
    segments_.erase(segment);
  }
  co_return Result<void>();
}

}  // namespace piccolo
