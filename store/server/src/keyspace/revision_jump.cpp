#include "keyspace/revision_jump.hpp"

#include <algorithm>
#include <optional>

#include "keyspace/slice.hpp"

namespace piccolo::store {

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
  constexpr std::int64_t latest_ms = 8'000'000'000'000;  // the year 2223: below 2^53 microseconds
  const std::uint64_t now =
      1000 * static_cast<std::uint64_t>(std::clamp<std::int64_t>(wall_ms, 0, latest_ms));
  Record record{Record::Kind::revision_jump, {now}};
  // After an earlier restore, a jump could overtake the clock, and the next would repeat numbers.
  if (counters_.lowest_fence > 1 && counters_.revision < now) {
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
