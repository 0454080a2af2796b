#pragma once

// The wait before the next attempt. It doubles from `retry` up to `retry_max`. Each wait is
// shortened by a random share of up to `retry_jitter_percent`, so that nodes that failed together
// do not reconnect at the same time.

#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/node/config.hpp"

namespace piccolo {

class Backoff {
 public:
  Backoff(const TimingConfig& timing, Draws draws) noexcept
      : delays_(timing.retry, timing.retry_max, timing.retry_jitter_percent, draws) {}

  Duration next() noexcept { return delays_.next(); }
  void reset() noexcept { delays_.reset(); }

 private:
  piccolo::detail::RetryDelays delays_;
};

}  // namespace piccolo
