#pragma once

// Says what the current thread is to an executor, so that a use from another thread is noticed.

#include <cstdint>

#include "piccolo/core/executor.hpp"

namespace piccolo::detail {

class PausedWork;

class ThreadRole {
 public:
  enum class Kind : std::uint8_t {
    none,
    loop,           // only this thread may use the executor
    inline_worker,  // it runs work that would be on another thread, and must not use the executor
  };

  // Marks the thread that runs a simulation, for as long as it exists.
  class Simulating {
   public:
    Simulating() noexcept;
    ~Simulating();
    Simulating(const Simulating&) = delete;
    Simulating& operator=(const Simulating&) = delete;

   private:
    const bool was_simulating_;
  };

  // An inline worker has a `PausedWork` for its job.
  ThreadRole(Executor& executor, Kind kind, PausedWork* paused = nullptr) noexcept;
  ~ThreadRole();
  ThreadRole(const ThreadRole&) = delete;
  ThreadRole& operator=(const ThreadRole&) = delete;

  static PausedWork* paused_work() noexcept;  // null unless this is an inline worker
  // True if blocking this thread would stop an event loop, real or simulated.
  static bool runs_tasks() noexcept;
  static bool is_loop_of(const Executor& executor) noexcept;

 private:
  Executor& executor_;
  const Kind kind_;
  PausedWork* const paused_;
  const bool had_thread_;
  const ThreadRole* const outer_;
};

}  // namespace piccolo::detail
