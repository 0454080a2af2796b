// The end of the log: torn, damaged, or shorter than it was.
//
// The file `log_end` says how far the log was durable. It is written after the log and without a
// sync, so it can lag or be unreadable, but is never ahead.

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <cstring>
#include <span>
#include <utility>

#include "files/log_files.hpp"
#include "files/stored_format.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::store {
namespace {

constexpr std::string_view mark_format = "piccolo mark 001";
constexpr Duration mark_interval = std::chrono::milliseconds(100);

struct EndMark {
  std::array<char, mark_format.size()> format{};
  std::uint64_t checksum = 0;  // of the extent
  RecordLog::Extent extent;

  bool operator==(const EndMark&) const = default;
};

EndMark mark_of(RecordLog::Extent extent) noexcept {
  EndMark mark{{}, checksum(std::as_bytes(std::span(&extent, 1))), extent};
  mark_format.copy(mark.format.data(), mark.format.size());
  return mark;
}

Task<Result<RecordLog::Extent>> read_mark(Storage& storage) {
  const auto content = co_await read_whole_file(storage, ServerFiles::log_end_path);
  if (!content && content.error() != std::errc::no_such_file_or_directory)
    co_return failure(content.error());
  EndMark mark;
  if (content && content->size() == sizeof mark) std::memcpy(&mark, content->data(), sizeof mark);
  co_return mark == mark_of(mark.extent) ? mark.extent : RecordLog::Extent();
}

// A failure only leaves an older mark, or none.
Task<Result<void>> write_mark(Storage& storage, File* file, const RecordLog* log) {
  if (!file->is_open()) {
    Result<File> opened = co_await storage.open(ServerFiles::log_end_path, OpenMode::create);
    if (!opened) co_return failure(opened.error());
    *file = std::move(*opened);
  }
  const EndMark mark = mark_of(log->extent());
  co_return co_await file->write_at(0, std::as_bytes(std::span(&mark, 1)));
}

}  // namespace

Task<Result<RecordLog::Extent>> ServerFiles::check_log_end() {
  const Result<RecordLog::Extent> mark = co_await read_mark(env_.storage);
  if (!mark) co_return failed(log_end_path, mark.error());
  const Result<std::vector<std::uint32_t>> segments = co_await list_segments(env_.storage);
  if (!segments) co_return failed(log_directory, segments.error());
  const std::uint32_t last = segments->empty() ? 0 : segments->back();
  if (last < mark->segment) {
    const auto path = segment_path(static_cast<std::uint32_t>(mark->segment));
    co_return failed(last == 0 ? "the log is missing" : path + " is missing", Errc::damaged_data);
  }
  if (last == 0) co_return RecordLog::Extent();
  const Result<SegmentState> state = co_await read_segment_state(env_.storage, last, true);
  if (!state) co_return failed(segment_path(last), state.error());
  const std::string place = fmt::format("{}, offset {}", segment_path(last), state->intact_bytes);
  const bool was_longer = last == mark->segment && state->intact_bytes < mark->bytes;
  if (was_longer || state->end == SegmentState::End::damaged)
    co_return failed(place, Errc::damaged_data);
  if (state->end == SegmentState::End::torn) {
    env_.probes.reached("torn end dropped");
    env_.log.warn("{}: dropping the torn tail of the log, left by an interrupted write", place);
  }
  co_return RecordLog::Extent{last, state->intact_bytes};
}

Task<void> ServerFiles::mark_log_end() {
  File file;
  for (Result<void> done; done;) {
    const std::uint64_t marked = log_.durable_changes();
    if (log_.has_segments()) co_await write_mark(env_.storage, &file, &log_);
    done = co_await env_.clock.sleep_for(mark_interval);
    if (done) done = co_await log_.sync_beyond(marked);
  }
  Fiber* const fiber = co_await this_fiber();
  if (!log_.has_segments() || !fiber->cancel_requested()) co_return;
  // The server stops. Now the mark can be exact.
  const Result<void> written =
      co_await with_grace(env_.clock, mark_interval, write_mark(env_.storage, &file, &log_));
  if (written) co_await with_grace(env_.clock, mark_interval, file.sync());
}

}  // namespace piccolo::store
