#include "clients/pace.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace piccolo::store {
namespace {

constexpr Duration contention_period = std::chrono::milliseconds(250);
constexpr std::uint64_t turns_for_low_contention = 4;
constexpr std::uint64_t turns_for_high_contention = 40;
constexpr Duration time_per_work = std::chrono::nanoseconds(30);  // 33 MB in a second
// So that an occasional value of up to 1 MB does not wait.
constexpr Duration pace_credit = std::chrono::milliseconds(32);
// In addition to receiving it: every member writes it to its log, and sooner takes a snapshot.
// Paid only under high contention: 4 MB in a second.
constexpr std::size_t work_per_logged_byte = 7;
constexpr std::size_t contended_step = 16 << 10;
constexpr std::size_t uncontended_step = 256 << 10;

// Stalls are estimated, so that simulations have the same ones. These are nanoseconds, measured
// with three members on one core. A unit of `Keyspace::work` takes about one.
constexpr std::uint64_t cost_per_logged_byte = 8;
constexpr std::uint64_t usual_cost_per_request = 2000;
constexpr Duration shortest_stall = std::chrono::microseconds(250);
constexpr Duration longest_gap = std::chrono::seconds(1);

// Between the beginnings of two stalls. Short ones hardly add to a request's usual time, and may
// hit many requests.
Duration gap_after(Duration stall, Contention contention) noexcept {
  const Duration::rep most = contention == Contention::high ? 150 : 4;
  const Duration::rep factor = std::min(stall / std::chrono::microseconds(10), most);
  return std::min(factor * stall, longest_gap);
}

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

TimePoint Turns::book_stall(TimePoint now, Duration gap) noexcept {
  const TimePoint paid = std::clamp(stalls_booked_until_, now, now + gap);
  stalls_booked_until_ = std::max(stalls_booked_until_, paid + gap);
  return paid;
}

void Pace::executed(std::size_t count, std::size_t logged, std::uint64_t keyspace_work) noexcept {
  const std::uint64_t cost = keyspace_work + cost_per_logged_byte * logged;
  const std::uint64_t unusual = cost - std::min(cost, usual_cost_per_request * count);
  const Duration stall(std::min<std::uint64_t>(unusual, longest_gap.count()));
  if (stall >= shortest_stall) return add_stall(stall);
  const std::size_t work =
      work_per_logged_byte * (logged - std::min(logged, work_per_request * count));
  add(work);
  unpaid_for_log_ += work;
}

void Pace::add_stall(Duration stall) noexcept {
  stall_ += stall;
  turn_ = std::max(turn_, short_turn);
}

void Pace::end_turn() noexcept {
  const std::size_t work = std::exchange(turn_, 0);
  if (work >= short_turn) {
    short_turns_ = 0;
  } else if (work > 0) {
    unpaid_ = unpaid_for_log_ = 0;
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
  const Duration stall = std::exchange(stall_, Duration::zero());
  const Contention contention = turns_.contention(now, own_);
  const std::size_t work = unpaid_ - (contention == Contention::high ? 0 : unpaid_for_log_);
  unpaid_ = unpaid_for_log_ = 0;
  step_ = contention == Contention::none ? uncontended_step : contended_step;
  if (contention == Contention::none) return clock_.sleep_until(now);
  return clock_.sleep_until(
      std::max(turns_.book(now, work), turns_.book_stall(now, gap_after(stall, contention))));
}

}  // namespace piccolo::store
