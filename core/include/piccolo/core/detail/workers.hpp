#pragma once

// What an environment implements for `offload` and `Inbox`.

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>

#include "piccolo/core/changes.hpp"

namespace piccolo::detail {

class Job {
 public:
  Job() = default;
  virtual ~Job() = default;
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;

  // Once, on any thread.
  void run() noexcept {
    try {
      call();
    } catch (...) {
      exception = std::current_exception();
    }
  }

  std::exception_ptr exception;
  Changes finished;          // only for the thread of the environment
  std::uint64_t ticket = 0;  // its place in the `JobQueue`

 private:
  virtual void call() = 0;
};

class Workers {
 public:
  // Runs the job, and notifies `finished` in a later event.
  virtual void start(std::shared_ptr<Job> job) = 0;
  // Nobody waits for the job any more, so it is dropped unless a worker has it.
  virtual void abandon(const Job& job) noexcept = 0;
  // Returns a function that notifies `changes` in a later event. Any thread may call it, once, and
  // only while this environment exists.
  virtual std::function<void()> waker_of(std::shared_ptr<Changes> changes) = 0;

 protected:
  ~Workers() = default;
};

}  // namespace piccolo::detail
