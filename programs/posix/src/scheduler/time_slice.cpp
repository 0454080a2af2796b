#include "scheduler/time_slice.hpp"

#include <fmt/format.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "machine/call_names.hpp"

namespace piccolo::posix {
namespace {

constexpr std::int64_t last_error_number = 4095;
constexpr std::uint32_t calls_per_slice = 997;  // a prime, so pauses fall at all places of a loop
constexpr std::uint64_t longest_calibration = 256;

// By the number of the reading in a row. A calibration loop doubles its work until two readings are
// a microsecond apart. It needs only dozens, and the clock must not get far ahead of the virtual
// time.
constexpr auto times_of_readings = [] {
  constexpr unsigned shortest = 20;
  constexpr std::uint64_t per_doubling = 4;
  constexpr std::uint64_t most_doublings = 7;
  std::array<std::uint16_t, longest_calibration + calls_per_slice> times{};
  for (std::uint64_t i = 0; i < times.size(); ++i) {
    const std::uint64_t doublings =
        i > longest_calibration ? 0 : std::min(i / per_doubling, most_doublings);
    times[i] = static_cast<std::uint16_t>(shortest << doublings);
  }
  return times;
}();

// Errors that a fault causes for as long as it lasts.
bool is_lack_of_resource(std::int64_t result) noexcept {
  return result == -EMFILE || result == -ENFILE || result == -ENOSPC || result == -EIO;
}

}  // namespace

Duration GrowingPause::next() noexcept {
  return std::exchange(next_, std::min(2 * next_, longest));
}

void TimeSlice::begin_call(std::uint64_t call, TimePoint now) noexcept {
  const bool sleeps = call == SYS_nanosleep || call == SYS_clock_nanosleep;
  // A thread that sleeps without reading the clock may be counting its sleeps to measure time.
  if (sleeps ? readings_ == 0 : !reads_clock(call)) last_nap_ = Duration(0);
  readings_ = reads_clock(call) ? readings_ + 1 : 0;
  if (call == SYS_sched_yield) yields_ = now == last_yield_ ? yields_ + 1 : 0;
}

void TimeSlice::note_time(TimePoint now, bool has_yielded) noexcept {
  if (std::exchange(now_, now) == now) return;
  if (!has_yielded) {
    turns_ = 0;
    calls_to_turn_ = std::max(calls_to_turn_, calls_to_first_turn);
  }
  last_wait_ = now;
  calls_ = 0;
  pauses_ = GrowingPause(slice);
  error_ = 0;
}

Duration TimeSlice::end_call(std::uint64_t call, std::int64_t result, TimePoint now) noexcept {
  constexpr std::uint32_t free_failures = 100;
  constexpr Duration time_of_failure = std::chrono::milliseconds(1);
  note_time(now, call == SYS_sched_yield);
  --calls_to_turn_;
  if (call == SYS_sched_yield) last_yield_ = now;
  if (result < 0 && result >= -last_error_number && result != -EAGAIN) {
    failed_call_ = call;
    error_ = static_cast<int>(-result);
  }
  if (is_lack_of_resource(result)) {
    // Short waits do not end the series: each attempt may wait for the disk.
    failures_ = now - std::exchange(last_failure_, now) < 2 * time_of_failure ? failures_ + 1 : 1;
    if (failures_ > free_failures) return time_of_failure;
  }
  if (pause_after_call_.count() > 0) return std::exchange(pause_after_call_, Duration(0));
  if (++calls_ < calls_per_slice) return Duration(0);
  calls_ = 0;
  return pauses_.next();
}

void TimeSlice::resume(TimePoint stopped_at, TimePoint now, Duration busy) noexcept {
  if (now_ == stopped_at) last_wait_ += now - stopped_at - busy;
  for (TimePoint* const each : {&now_, &last_yield_}) {
    if (*each == stopped_at) *each = now;
  }
}

// Turns need single steps, so they become rarer.
std::uint32_t TimeSlice::plan_next_turn() noexcept {
  constexpr std::uint32_t per_slice = 8;
  constexpr std::uint32_t slices_max = 32;
  calls_to_turn_ = std::int64_t{calls_per_slice} * std::min(1 + turns_ / per_slice, slices_max);
  return ++turns_;
}

// The allowances grow, for loops with much work between their atomic instructions. The rests grow
// faster, so the steps take an ever smaller part of the time.
void TimeSlice::end_turn(bool has_found_atomic, std::size_t steps_left) noexcept {
  constexpr unsigned doublings_max = 4;
  constexpr unsigned growths_of_rest_max = 12;
  constexpr std::int64_t first_rest = 64'000;  // calls
  steps_left_ = steps_left;
  if (!has_found_atomic && steps_left > 0) return;
  if (!has_found_atomic) {
    calls_to_turn_ = first_rest << (2 * std::min(used_allowances_, growths_of_rest_max));
    ++used_allowances_;
  }
  steps_left_ = first_allowance << std::min(used_allowances_, doublings_max);
}

void TimeSlice::add_pauses(TimePoint now) noexcept {
  note_time(now);
  calls_to_turn_ -= calls_per_slice;
}

Duration TimeSlice::time_of_reading() const noexcept {
  return Duration(times_of_readings[std::min(readings_, longest_calibration + 1)]);
}

std::span<const std::uint16_t> TimeSlice::next_readings(TimePoint now) const noexcept {
  const std::uint32_t calls = now == now_ ? calls_ : 0;
  const std::int64_t to_turn = now == now_ ? calls_to_turn_ : calls_to_first_turn;
  const auto count = std::clamp<std::int64_t>(to_turn - 1, 0, calls_per_slice - 1 - calls);
  return std::span(times_of_readings)
      .subspan(std::min(readings_, longest_calibration) + 1, static_cast<std::size_t>(count));
}

void TimeSlice::add_readings(std::uint32_t count, TimePoint now) noexcept {
  note_time(now);
  readings_ += count;
  calls_ += count;
  calls_to_turn_ -= count;
}

Duration TimeSlice::time_of_yield() const noexcept {
  constexpr std::uint64_t per_doubling = 4096;
  constexpr std::uint64_t most_doublings = 7;
  return std::chrono::microseconds(1U << std::min(yields_ / per_doubling, most_doublings));
}

// On Linux, a sleep takes at least the timer slack. Go's runtime polls with such naps.
Duration TimeSlice::time_of_sleep(Duration wanted, std::uint64_t slack) noexcept {
  constexpr std::uint64_t default_slack = 50'000;
  constexpr Duration longest = std::chrono::microseconds(800);
  const Duration shortest(std::min(slack, default_slack));
  const bool is_nap = wanted.count() > 0 && wanted < shortest;
  last_nap_ = is_nap ? std::clamp(4 * last_nap_, shortest, longest) : Duration(0);
  return std::max(wanted, last_nap_);
}

std::string TimeSlice::last_error() const {
  if (error_ == 0) return {};
  return fmt::format("; its last error was {} from `{}`", ::strerrorname_np(error_),
                     call_name(failed_call_));
}

}  // namespace piccolo::posix
