#pragma once

// Says what the current thread is to an executor, so that a use from another thread is noticed.

#include <cstdint>

#include "piccolo/core/executor.hpp"

namespace piccolo::detail {

class ThreadRole {
 public:
  enum class Kind : std::uint8_t {
    none,
    loop,           // only this thread may use the executor
    inline_worker,  // it runs work that would be on another thread, and must not use the executor
  };

  ThreadRole(Executor& executor, Kind kind) noexcept;
  ~ThreadRole();
  ThreadRole(const ThreadRole&) = delete;
  ThreadRole& operator=(const ThreadRole&) = delete;

  static Kind current() noexcept;
  static bool is_loop_of(const Executor& executor) noexcept;

 private:
  Executor& executor_;
  const Kind kind_;
  const bool had_thread_;
  const ThreadRole* const outer_;
};

}  // namespace piccolo::detail
