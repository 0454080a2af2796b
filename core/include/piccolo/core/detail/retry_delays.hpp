#pragma once

// Exponential backoff. The delay doubles from `first` up to `longest`. Each is shortened by a
// random share of up to `jitter_percent`, so that nodes that failed together do not retry together.

#include <cstdint>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::detail {

class RetryDelays {
 public:
  RetryDelays(Duration first, Duration longest, std::int64_t jitter_percent, Draws draws) noexcept
      : first_(first),
        max_(longest),
        jitter_percent_(jitter_percent),
        next_(first),
        draws_(draws) {}

  Duration next() noexcept {
    const Duration full = next_;
    next_ = full > max_ / 2 ? max_ : full * 2;
    return full - draws_.between(Duration(0), full / 100 * jitter_percent_);
  }
  void reset() noexcept { next_ = first_; }

 private:
  Duration first_;
  Duration max_;
  std::int64_t jitter_percent_;
  Duration next_;
  Draws draws_;
};

}  // namespace piccolo::detail
