#pragma once

// Lets a server open only a few streams in each turn of its event loop.
//
// Nobody knows how much a new handler will send. Most handlers that send a lot begin at once, so
// after one turn their memory is counted, and `StreamAdmission` can hold back the next streams. The
// pacer waits for no time, and it pauses the whole connection, so no call overtakes a stream.

#include <cstddef>
#include <deque>

#include "connection.hpp"
#include "piccolo/core/clock.hpp"
#include "piccolo/rpc/options.hpp"

namespace piccolo::rpc::detail {

class StreamPacer final : private Timer {
 public:
  StreamPacer(Clock& clock, const Options& options) noexcept;
  ~StreamPacer() = default;  // forgetting the last connection has disarmed the timer
  StreamPacer(const StreamPacer&) = delete;
  StreamPacer& operator=(const StreamPacer&) = delete;

  // If this returns false, the connection is resumed in a later turn.
  bool try_open(Connection& connection);
  // Must be called before a connection is destroyed.
  void forget(const Connection& connection) noexcept;

 private:
  void await_next_turn() noexcept;
  void fire() noexcept override;

  Clock& clock_;
  const std::size_t streams_per_turn_;
  std::size_t opened_ = 0;          // since the timer last fired
  std::deque<Connection*> paused_;  // oldest first
};

}  // namespace piccolo::rpc::detail
