#include "clients/turns.hpp"

#include <algorithm>
#include <bit>
#include <chrono>

namespace piccolo::store {
namespace {

constexpr Duration contention_period = std::chrono::milliseconds(250);
constexpr std::uint64_t turns_for_low_contention = 4;
constexpr std::uint64_t turns_for_high_contention = 40;
constexpr Duration time_per_work = std::chrono::nanoseconds(30);  // 33 MB in a second
// So that an occasional value of up to 1 MB does not wait.
constexpr Duration pace_credit = std::chrono::milliseconds(32);

}  // namespace

void RecentTurns::advance_to(std::int64_t next) noexcept {
  if (next == period) return;
  previous = next == period + 1 ? current : 0;
  current = 0;
  period = next;
}

void Turns::count_short(RecentTurns& own) noexcept {
  // Reading the clock takes time.
  if (short_turns_++ % 4 == 0) database_.report_contention(contention_here(clock_.now(), {}));
  own.advance_to(recent_.period);
  ++own.current;
  ++recent_.current;
}

Contention Turns::contention_here(TimePoint now, RecentTurns own) noexcept {
  recent_.advance_to(now.time_since_epoch() / contention_period);
  own.advance_to(recent_.period);
  const std::uint64_t turns =
      std::max(recent_.current - own.current, recent_.previous - own.previous);
  if (turns >= turns_for_high_contention) return Contention::high;
  return turns >= turns_for_low_contention ? Contention::low : Contention::none;
}

Contention Turns::contention(TimePoint now, RecentTurns own) noexcept {
  return std::max(contention_here(now, own), database_.contention_elsewhere());
}

Duration Turns::accepted() noexcept {
  if (++accepted_ % 4 != 0) return Duration::zero();
  const bool is_contended = contention(clock_.now()) != Contention::none;
  return is_contended ? Duration(std::chrono::microseconds(500)) : Duration(1);
}

TimePoint Turns::book(TimePoint now, std::size_t work) noexcept {
  booked_until_ = std::max(booked_until_, now) + time_per_work * static_cast<std::int64_t>(work);
  return std::max(now, booked_until_ - pace_credit);
}

TimePoint Turns::book_stall(TimePoint now, Duration stall, Duration gap) noexcept {
  const auto units = static_cast<std::uint64_t>(stall / std::chrono::milliseconds(2));
  const auto size = static_cast<std::size_t>(std::bit_width(units));
  TimePoint& until = stalls_booked_until_[std::min(size, stalls_booked_until_.size() - 1)];
  const TimePoint begin = std::max(until, now);
  until = begin + gap;
  return begin;
}

}  // namespace piccolo::store
