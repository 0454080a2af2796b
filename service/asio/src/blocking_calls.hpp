#pragma once

// A thread that makes one blocking call again and again, each time when a task asks for it. The
// bridge waits for Asio's own reactor in this way, and only in production. `offload` does not fit,
// because the call can block forever, and would keep one of the node's few workers.

#include <condition_variable>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::bridge::detail {

// NOLINTBEGIN(det-thread): a simulation never creates one
class BlockingCalls {
 public:
  // `interrupt` must end the current call of `block`, or else the next one.
  BlockingCalls(std::function<void()> block, std::function<void()> interrupt);
  // Interrupts the call, and waits for the thread.
  ~BlockingCalls();
  BlockingCalls(const BlockingCalls&) = delete;
  BlockingCalls& operator=(const BlockingCalls&) = delete;

  // Calls `block` once, and rethrows its exception. The task must not be canceled.
  Task<void> call(Env& env);

 private:
  void serve();

  const std::function<void()> block_;
  const std::function<void()> interrupt_;
  std::mutex mutex_;
  std::condition_variable asked_;
  std::function<void()> wake_caller_;  // set while a call is asked for
  std::exception_ptr exception_;
  bool is_ending_ = false;
  std::thread thread_;
};
// NOLINTEND(det-thread)

}  // namespace piccolo::bridge::detail
