// What can still be read in a directory that may be damaged.

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "files/log_files.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::store {
namespace {

struct FoundSegment {
  std::uint32_t number = 0;
  SegmentState state;
};

// 0 bytes: removes it.
Task<Result<void>> cut_segment(Storage& storage, std::uint32_t segment, std::uint64_t bytes) {
  const std::string path = segment_path(segment);
  if (bytes == 0) co_return co_await storage.remove(path);
  Result<File> file = co_await storage.open(path, OpenMode::write);
  if (!file) co_return failure(file.error());
  co_return co_await file->truncate(bytes);
}

// Keeps the entries from `needed` up to the first flaw, and sets `place` to that. Returns their
// end.
Task<Result<RecordLog::Extent>> cut_log(Storage& storage, const std::vector<FoundSegment>* segments,
                                        raft::Index needed, std::string* place) {
  RecordLog::Extent kept;
  std::size_t first = 0;
  for (std::size_t at = 0; at < segments->size(); ++at) {
    const raft::Index begins = (*segments)[at].state.first_record;
    if (begins != 0 && begins <= needed) first = at;
  }
  for (std::size_t at = 0; at < segments->size(); ++at) {
    const auto& [number, state] = (*segments)[at];
    if (at > first && place->empty() && number != (*segments)[at - 1].number + 1)
      *place = segment_path(number - 1);
    const bool is_used = at >= first && place->empty();
    if (is_used && state.end == SegmentState::End::damaged)
      *place = fmt::format("{}, offset {}", segment_path(number), state.intact_bytes);
    const std::uint64_t bytes = is_used && state.first_record != 0 ? state.intact_bytes : 0;
    const Result<void> done = co_await cut_segment(storage, number, bytes);
    if (!done) co_return failure(done.error());
    if (bytes > 0) kept = {number, bytes};
  }
  co_return kept;
}

}  // namespace

Task<Result<raft::Stored>> ServerFiles::open_remains() {
  const Result<raft::Vote> vote = co_await vote_file_.inspect();
  if (!vote && vote.error() == Errc::foreign_data) co_return vote_failed(vote.error());
  const Result<void> done = co_await open_snapshots();
  if (!done) co_return failure(done.error());
  // Only this notices entries that have vanished.
  const Result<RecordLog::Extent> end = co_await check_log_end();
  if (!end && end.error() != Errc::damaged_data) co_return failure(end.error());
  const Result<std::vector<std::uint32_t>> numbers = co_await list_segments(env_.storage);
  if (!numbers) co_return failed(log_directory, numbers.error());
  std::vector<FoundSegment> segments;
  for (const std::uint32_t number : *numbers) {
    const Result<SegmentState> state =
        co_await read_segment_state(env_.storage, number, number == numbers->back());
    if (!state) co_return failed(segment_path(number), state.error());
    segments.push_back({number, *state});
  }
  std::string place;
  const Result<RecordLog::Extent> kept =
      co_await cut_log(env_.storage, &segments, snapshot_.last_included.index + 1, &place);
  if (!kept) co_return failed(log_directory, kept.error());
  if (!place.empty()) static_cast<void>(failed(place, Errc::damaged_data));
  Result<raft::Log> log = co_await open_log(*kept);
  if (!log) co_return failure(log.error());
  co_return raft::Stored{raft::Vote(), snapshot_, std::move(*log)};
}

}  // namespace piccolo::store
