#pragma once

// Lets the graceful closes of TLS streams go on after their owner is gone, and delays the exit of
// a process until they are done.
//
// The peer of a TLS stream takes an end without the closing notice for a failure. That notice is
// sent in the background, but a program usually destroys its streams and its `Tls` in its very last
// step. So these closers belong to the environment, which has one `LastingClosers` for each event
// loop. It is found through `Executor::closers`.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "piccolo/core/detail/closer.hpp"
#include "piccolo/core/detail/fiber_set.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::detail {

class LastingClosers {
 public:
  static constexpr Duration exit_delay_max = std::chrono::seconds(2);

  // The closers use this `Env`, because a copy that a program has made may not live long enough.
  explicit LastingClosers(Env& env) noexcept;
  ~LastingClosers();
  LastingClosers(const LastingClosers&) = delete;
  LastingClosers& operator=(const LastingClosers&) = delete;

  // The closer lives for as long as it is shared or has a stream.
  std::shared_ptr<Closer> create(CloseTimes times, std::size_t streams_max);

  // After the programs have ended normally, the environment calls this whenever tasks have run. It
  // returns true once no stream is left, or `exit_delay_max` after the first call.
  bool may_exit();
  // Closes the remaining streams at once. The environment may then run other programs.
  void clear() noexcept;

 private:
  enum class Phase : std::uint8_t { running, exiting, overdue };

  bool is_idle() const noexcept;
  Task<void> await_deadline();

  Env& env_;
  std::vector<std::shared_ptr<Closer>> closers_;
  Phase phase_ = Phase::running;
  FiberSet deadline_;
};

}  // namespace piccolo::detail
