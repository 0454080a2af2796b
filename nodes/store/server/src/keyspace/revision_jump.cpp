#include "keyspace/revision_jump.hpp"

#include <algorithm>
#include <optional>

#include "keyspace/slice.hpp"
#include "piccolo/consensus/detail/fencing.hpp"

namespace piccolo::store {

void begin_revisions(Counters& counters, std::int64_t wall_ms) noexcept {
  if (counters.revision != Counters().revision) return;
  counters.revision = counters.lowest_fence =
      std::max(counters.revision, consensus::fence_at(wall_ms));
}

void jump_revision(Counters& counters, std::uint64_t lowest) noexcept {
  counters.version = std::max<std::uint32_t>(counters.version, 2);
  counters.revision = consensus::jumped_fence(counters.revision, lowest);
  counters.lowest_fence = counters.revision;
}

void RevisionJump::read(std::string_view slice) noexcept {
  std::string_view rest = slice.substr(std::min(slice_header, slice.size()));
  while (const std::optional<Record> record = take_record(rest)) {
    if (record->kind == Record::Kind::counters) counters_ = counters_in(*record);
    if (record->kind == Record::Kind::revision_jump) jump_revision(counters_, record->numbers[0]);
  }
}

std::string RevisionJump::slice(std::int64_t wall_ms) const {
  const std::uint64_t now = consensus::fence_at(wall_ms);
  Record record{Record::Kind::revision_jump, {now}};
  if (counters_.lowest_fence > 1 && consensus::can_follow_clock(counters_.revision, wall_ms)) {
    Counters next = counters_;
    next.revision = next.lowest_fence = now;
    record = record_of(next);
  }
  std::string slice(slice_header, '\0');
  append_record(slice, record);
  seal_slice(slice, 0);
  return slice;
}

std::string RevisionJump::complaint_about_clock(std::int64_t wall_ms) const {
  return consensus::complaint_about_clock(counters_.revision, counters_.wall_ms, wall_ms);
}

}  // namespace piccolo::store
