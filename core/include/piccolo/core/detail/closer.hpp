#pragma once

// The orderly close of all libraries: see ../close_gracefully.hpp.

#include <chrono>
#include <cstddef>
#include <list>
#include <system_error>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::detail {

struct CloseTimes {
  Duration timeout;  // without progress
  Duration linger;   // without input, once all output is acknowledged
  bool input_is_progress = false;
};

// `*is_delivered` is set as soon as it only lingers.
Task<Result<void>> close_in_order(Clock& clock, Stream stream, CloseTimes times,
                                  bool* is_delivered = nullptr);

// Closes streams gracefully, in the background. Its destructor closes them at once.
class Closer {
 public:
  // Beyond `streams_max`, it gives up the oldest one, if possible among those that only linger.
  Closer(Env& env, CloseTimes times, std::size_t streams_max) noexcept
      : env_(env),
        times_(times),
        streams_max_(streams_max),
        fibers_(env.executor, site_hash("close")) {}

  void close(Stream stream) noexcept;
  // Waits until no stream is left. Fails with the first loss since the last call.
  Task<Result<void>> flush();
  // Closes its streams at once, which counts as a loss.
  void clear() noexcept;
  bool empty() const noexcept { return closing_.empty() && given_up_.empty(); }

 private:
  struct Closing {
    Fiber* fiber = nullptr;
    bool is_delivered = false;
    bool is_given_up = false;
  };
  using List = std::list<Closing>;

  Task<void> run(Stream stream, List::iterator place);

  Env& env_;
  const CloseTimes times_;
  const std::size_t streams_max_;
  List closing_;  // oldest first
  List given_up_;
  std::error_code loss_;
  Changes ended_;
  FiberSet fibers_;
};

}  // namespace piccolo::detail
