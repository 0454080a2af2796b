#pragma once

// What an environment implements for `offload`.

#include <exception>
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
  Changes finished;  // only for the thread of the environment

 private:
  virtual void call() = 0;
};

class Workers {
 public:
  // Runs the job, and notifies `finished` in a later event.
  virtual void start(std::shared_ptr<Job> job) = 0;

 protected:
  ~Workers() = default;
};

}  // namespace piccolo::detail
