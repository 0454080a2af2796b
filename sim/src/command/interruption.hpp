#pragma once

// Handles SIGINT, SIGTERM and SIGHUP: the first signal ends a campaign with its results so far;
// another one, more than a second later, ends the process. SIGPIPE is ignored.

#include <array>
#include <atomic>
#include <csignal>
#include <cstdint>

namespace piccolo::sim {

class Interruption {
 public:
  // A seed that runs in this process cannot be cut off. With `has_deadline`, the first signal also
  // ends the process, unless this object is destroyed within three seconds.
  explicit Interruption(bool has_deadline = false);
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  const std::atomic<bool>& flag() const noexcept;
  // The last signal that has set a flag since the previous call; 0 if none has.
  static int take_signal() noexcept;

 private:
  static constexpr std::array signals{SIGINT, SIGTERM, SIGHUP, SIGPIPE, SIGALRM};
  std::array<struct sigaction, signals.size()> before_{};
};

}  // namespace piccolo::sim
