#pragma once

// The clock of the simulated program whose code this thread is running, for code without an `Env`.

#include <utility>

#include "piccolo/core/clock.hpp"

namespace piccolo::detail {

class NodeClock {
 public:
  explicit NodeClock(const Clock* clock) noexcept : outer_(std::exchange(slot(), clock)) {}
  ~NodeClock() { slot() = outer_; }
  NodeClock(const NodeClock&) = delete;
  NodeClock& operator=(const NodeClock&) = delete;

  // Null outside of such programs.
  static const Clock* current() noexcept { return slot(); }

 private:
  static const Clock*& slot() noexcept {
    constinit thread_local const Clock* clock = nullptr;
    return clock;
  }

  const Clock* outer_;
};

}  // namespace piccolo::detail
