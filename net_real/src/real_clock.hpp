#pragma once

// The clocks of the machine. All timers of a loop share one Asio timer.

#include <chrono>
#include <memory>

#include "boost_asio.hpp"
#include "handler_memory.hpp"
#include "piccolo/core/clock.hpp"

namespace piccolo::real {

class RealClock final : public Clock {
 public:
  explicit RealClock(boost::asio::io_context& io) : alarm_(io) {}

  TimePoint now() const noexcept override;
  WallTime wall_now() const noexcept override;
  void arm(Timer& timer, TimePoint at) override;
  void disarm(Timer& timer) noexcept override;

 private:
  class Handler;
  using Steady = std::chrono::steady_clock;
  using Alarm = boost::asio::basic_waitable_timer<Steady, boost::asio::wait_traits<Steady>,
                                                  boost::asio::io_context::executor_type>;
  static constexpr TimePoint never = TimePoint::max();

  void set_alarm(TimePoint at) noexcept;
  void alarm_expired();

  // Shared with the handler, because an io_context destroys its handlers after the clock.
  std::shared_ptr<HandlerMemory> memory_ = std::make_shared<HandlerMemory>();
  TimerQueue timers_;
  std::uint64_t armed_ = 0;
  // The alarm may expire too early, for a timer that was disarmed. This is cheaper than setting it
  // again for each timer.
  TimePoint alarm_at_ = never;
  Alarm alarm_;
};

}  // namespace piccolo::real
