#include "clients/pace.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace piccolo::store {
namespace {

constexpr std::size_t contended_step = 16 << 10;
constexpr std::size_t uncontended_step = 256 << 10;

// Stalls are estimated, so that simulations have the same ones. The time is that of three members
// on one core, where a unit of `Keyspace::work` takes about a nanosecond.
constexpr std::uint64_t nanoseconds_per_logged_byte = 8;
// More than a lock library's script, of which a client can send many at once.
constexpr std::uint64_t usual_keyspace_work = 64'000;
constexpr Duration shortest_stall = std::chrono::microseconds(64);
// Shorter ones are limited only for each connection, not for all together.
constexpr Duration shortest_shared_stall = std::chrono::milliseconds(1);
// Between such stalls, other clients get too few turns to be noticed.
constexpr Duration starving_stall = std::chrono::milliseconds(30);
constexpr Duration time_to_notice = std::chrono::milliseconds(10);
// Below the default timeouts of common clients.
constexpr Duration longest_gap = std::chrono::seconds(1);

Duration shared_gap(Duration stall, bool is_strict) noexcept {
  return std::min(stall * (is_strict ? 30 : 4), longest_gap);
}

// A stall that would double a request's latency must hit less than one request in a hundred.
Duration own_gap(Duration stall, bool is_strict) noexcept {
  const Duration::rep factor = std::min<Duration::rep>(stall / std::chrono::microseconds(10), 150);
  const Duration strict = is_strict ? std::min(stall * factor, longest_gap) : Duration::zero();
  return std::max(strict, shared_gap(stall, is_strict));
}

std::uint64_t excess(std::uint64_t amount, std::uint64_t usual) noexcept {
  return amount - std::min(amount, usual);
}

}  // namespace

void Pace::end_turn() noexcept {
  const std::size_t work = std::exchange(turn_, 0);
  if (work >= short_turn) {
    short_turns_ = 0;
  } else if (work > 0) {
    unpaid_ = 0;
    step_ = short_turn;
    if (short_turns_ < short_in_a_row) {
      ++short_turns_;
    } else {
      turns_.count_short(own_);
    }
  }
}

Clock::Sleep Pace::pause() noexcept {
  const TimePoint now = clock_.now();
  const std::size_t work = std::exchange(unpaid_, 0);
  const bool is_contended = turns_.contention(now, own_) != Contention::none;
  step_ = is_contended ? contended_step : uncontended_step;
  return clock_.sleep_until(is_contended ? turns_.book(now, work) : now);
}

void Pace::executed(std::size_t count, std::size_t logged, std::uint64_t keyspace_work) noexcept {
  const std::uint64_t nanoseconds =
      excess(keyspace_work, usual_keyspace_work * count) +
      nanoseconds_per_logged_byte * excess(logged, work_per_request * count);
  const Duration stall(std::min<std::uint64_t>(nanoseconds, longest_gap.count()));
  if (stall >= shortest_stall) add_stall(stall);
}

void Pace::add_stall(Duration stall) noexcept {
  stall_ += stall;
  turn_ = std::max(turn_, short_turn);
}

Task<void> Pace::pause_after_stall() {
  const Duration stall = std::exchange(stall_, Duration::zero());
  const bool starves = stall >= starving_stall;
  if (starves) co_await clock_.sleep_for(time_to_notice);
  const TimePoint now = clock_.now();
  const Contention contention = turns_.contention(now, own_);
  if (contention == Contention::none) co_return;
  const bool is_strict = starves || contention == Contention::high;
  const Duration gap = stall >= shortest_shared_stall ? shared_gap(stall, is_strict) : Duration(0);
  const TimePoint booked = gap > Duration(0) ? turns_.book_stall(now, stall, gap) : now;
  // The queue of other connections counts in full only from a connection's second stall on.
  const TimePoint end = std::max(stalls_paid_at_, std::min(booked, now + gap));
  stalls_paid_at_ = std::max(booked + gap, end + own_gap(stall, is_strict));
  if (end > now) co_await clock_.sleep_until(end);
}

}  // namespace piccolo::store
