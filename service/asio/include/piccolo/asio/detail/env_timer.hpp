#pragma once

// Asio's timers on `Env::clock`. The functions are those of Asio's service.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/handlers.hpp"

namespace piccolo::bridge::detail {

// Timers are also fired by a simulation, and set by the actions of its world.
template <class Traits>
auto now_in(const Loop& loop) {
  const piccolo::detail::NodeClock of_program(loop.simulated_clock);
  return Traits::now();
}

// The type of the time does not tell: a clock that derives from `steady_clock` has the same.
template <class Traits>
concept OfSteadyClock = std::is_same_v<typename Traits::clock_type, std::chrono::steady_clock>;

template <class Traits>
class ExpiryWait : public TimerWait {
 public:
  using TimerWait::TimerWait;
  using Time = Traits::time_type;

  Time expiry{};

 private:
  TimePoint next_check() const final {
    if constexpr (OfSteadyClock<Traits>) {
      return TimePoint(expiry.time_since_epoch());
    } else {
      if (is_endless()) return TimePoint::max();
      const Time now = now_in<Traits>(loop_);
      if (!Traits::less_than(now, expiry)) return TimePoint::min();
      // As Asio does, it reads a clock that can step at least every five minutes.
      constexpr std::int64_t most = 300'000'000;
      const std::int64_t left =
          Traits::to_posix_duration(Traits::subtract(expiry, now)).total_microseconds();
      return loop_.env.clock.now() +
             std::chrono::microseconds(std::clamp<std::int64_t>(left, 1, most));
    }
  }

  bool is_endless() const {
    if constexpr (requires { expiry.is_pos_infinity(); }) return expiry.is_pos_infinity();
    if constexpr (requires { expiry == Time::max(); }) return expiry == Time::max();
    return false;
  }
};

template <class Traits>
class EnvTimer {
 public:
  using Time = Traits::time_type;
  using Span = Traits::duration_type;

  explicit EnvTimer(Loop& loop) : loop_(&loop) {}
  // NOLINTNEXTLINE(bugprone-exception-escape): a default `ptime` is valid
  EnvTimer(EnvTimer&& other) noexcept
      : loop_(other.loop_),
        waits_(std::move(other.waits_)),
        expiry_(std::exchange(other.expiry_, Time())) {}
  EnvTimer& operator=(EnvTimer&&) = delete;

  Time expiry() const { return expiry_; }
  Time expires_at() const { return expiry_; }
  Span expires_from_now() const { return Traits::subtract(expiry_, now_in<Traits>(*loop_)); }
  std::size_t expires_at(const Time& at, ErrorCode& error) {
    expiry_ = at;
    return cancel(error);
  }
  std::size_t expires_after(const Span& after, ErrorCode& error) {
    return expires_at(Traits::add(now_in<Traits>(*loop_), after), error);
  }
  std::size_t expires_from_now(const Span& after, ErrorCode& error) {
    return expires_after(after, error);
  }
  std::size_t cancel(ErrorCode& error, std::size_t most = SIZE_MAX) {
    error.clear();
    return waits_ ? waits_->cancel(most) : 0;
  }
  std::size_t cancel_one(ErrorCode& error) { return cancel(error, 1); }

  void wait(ErrorCode& /*error*/) { loop_->refuse_blocking("wait"); }
  template <class Handler, class Executor>
  void async_wait(Handler& handler, const Executor& executor) {
    if (!waits_) waits_ = std::make_unique<TimerWaits>();
    auto& added = make_handled<ExpiryWait<Traits>>(*loop_, handler, executor, NoValue());
    added.expiry = expiry_;
    added.start(*waits_);
  }

 private:
  Loop* loop_;
  std::unique_ptr<TimerWaits> waits_;
  Time expiry_{};
};

}  // namespace piccolo::bridge::detail
