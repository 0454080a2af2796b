#include "keyspace/revision_jump.hpp"

#include <algorithm>
#include <optional>

#include "keyspace/slice.hpp"

namespace piccolo::store {
namespace {

std::uint64_t revision_at(std::int64_t wall_ms) noexcept {
  constexpr std::int64_t latest_ms = 8'000'000'000'000;  // the year 2223: below 2^53 microseconds
  return 1000 * static_cast<std::uint64_t>(std::clamp<std::int64_t>(wall_ms, 0, latest_ms));
}

}  // namespace

void begin_revisions(Counters& counters, std::int64_t wall_ms) noexcept {
  if (counters.revision != Counters().revision) return;
  counters.revision = counters.lowest_fence = std::max(counters.revision, revision_at(wall_ms));
}

void jump_revision(Counters& counters, std::uint64_t lowest) noexcept {
  // In case the clock of the machine that restores is behind. It allows 2 million restores.
  constexpr std::uint64_t shortest_jump = std::uint64_t{1} << 32U;
  counters.version = std::max<std::uint32_t>(counters.version, 2);
  counters.revision = std::max(counters.revision + shortest_jump, lowest);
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
  const std::uint64_t now = revision_at(wall_ms);
  Record record{Record::Kind::revision_jump, {now}};
  // If the numbers began at the clock, a jump could overtake it, and the next would repeat numbers.
  // A clock that is behind the backup is not used.
  if (counters_.lowest_fence > 1 && counters_.revision < now && counters_.wall_ms <= wall_ms) {
    Counters next = counters_;
    next.revision = next.lowest_fence = now;
    record = record_of(next);
  }
  std::string slice(slice_header, '\0');
  append_record(slice, record);
  seal_slice(slice, 0);
  return slice;
}

}  // namespace piccolo::store
