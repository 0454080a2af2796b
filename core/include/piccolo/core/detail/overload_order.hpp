#pragma once

// Chooses the end from which a queue of waiting work is served: adaptive LIFO.
//
// Under overload, FIFO begins each piece of work just before its caller gives up, so nearly none
// ends in time. So while callers give up, the newest work goes first. Otherwise the oldest does.

#include <algorithm>

namespace piccolo::detail {

class OverloadOrder {
 public:
  void caller_gave_up() noexcept { newest_left_ = std::min(newest_left_ + per_caller, most); }
  bool is_overloaded() const noexcept { return newest_left_ > 0; }

  bool is_newest_next() const noexcept { return is_overloaded() && taken_ % oldest_every != 0; }
  void took_one() noexcept {
    ++taken_;
    if (is_overloaded()) --newest_left_;
  }

 private:
  // Turns for the newest work. With few for each caller, a rare cancellation changes little.
  static constexpr unsigned per_caller = 8;
  static constexpr unsigned most = 128;
  static constexpr unsigned oldest_every = 64;  // so that a caller without a timeout never starves

  unsigned newest_left_ = 0;
  unsigned taken_ = 0;
};

}  // namespace piccolo::detail
