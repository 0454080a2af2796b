#pragma once

// Calls a function at a given time, unless it is stopped or destroyed before.

#include <functional>
#include <utility>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/timer.hpp"

namespace piccolo::store {

class Alarm final : private Timer {
 public:
  Alarm(Clock& clock, std::function<void()> ring) : clock_(clock), ring_(std::move(ring)) {}
  ~Alarm() { stop(); }
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

  // Does nothing if it is already set.
  void set(Duration after) {
    if (is_set_) return;
    clock_.arm(*this, saturating_add(clock_.now(), after));
    is_set_ = true;
  }
  void stop() noexcept {
    if (std::exchange(is_set_, false)) clock_.disarm(*this);
  }

 private:
  void fire() noexcept override {
    is_set_ = false;
    ring_();
  }

  Clock& clock_;
  std::function<void()> ring_;
  bool is_set_ = false;
};

}  // namespace piccolo::store
