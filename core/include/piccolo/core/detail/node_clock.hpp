#pragma once

// The clock of the simulated program whose code this thread is running, for code without an `Env`.

#include <cstdint>
#include <optional>
#include <utility>

#include "piccolo/core/clock.hpp"

namespace piccolo::detail {

class NodeClock {
 public:
  // `of` is null for code that is no simulated C++ program.
  explicit NodeClock(const Clock* of) noexcept : clock(of), outer_(std::exchange(slot(), this)) {}
  ~NodeClock() { slot() = outer_; }
  NodeClock(const NodeClock&) = delete;
  NodeClock& operator=(const NodeClock&) = delete;

  // These can be null.
  static NodeClock* innermost() noexcept { return slot(); }
  static const Clock* current() noexcept { return slot() != nullptr ? slot()->clock : nullptr; }

  const Clock* const clock;
  // For the standard clocks, which notice a program that waits for real time.
  mutable std::uint64_t reads = 0;
  mutable std::optional<Duration> waits_since;

 private:
  static NodeClock*& slot() noexcept {
    constinit thread_local NodeClock* innermost = nullptr;
    return innermost;
  }

  NodeClock* outer_;
};

}  // namespace piccolo::detail
