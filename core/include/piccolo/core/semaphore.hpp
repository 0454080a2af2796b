#pragma once

// A mutex and a semaphore for the tasks of one node.
//
//   const Result<Mutex::Lock> lock = co_await mutex.lock();
//   if (!lock) co_return failure(lock.error());  // the task was canceled
//   co_return co_await file.write(bytes);        // the lock is released when it is destroyed
//
// Tasks only switch at `co_await`, so they need a mutex only for work that awaits something midway.
// Neither class is thread-safe. Both serve waiting tasks in the order of their arrival.

#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

#include "piccolo/core/result.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// Limits how many tasks do something at the same time, by handing out a fixed number of permits.
// Permits and waiting tasks may outlive it.
class Semaphore {
  struct State;

 public:
  // Holds permits of a semaphore until it is released or destroyed. It can be moved.
  class [[nodiscard]] Permit {
   public:
    Permit() noexcept = default;
    Permit(Permit&& other) noexcept;
    Permit& operator=(Permit&& other) noexcept;
    ~Permit();

    void release() noexcept;

   private:
    friend class Semaphore;
    Permit(std::shared_ptr<State> state, std::size_t count) noexcept;

    std::shared_ptr<State> state_;  // null once it is released
    std::size_t count_ = 0;
  };

  explicit Semaphore(std::size_t permits);
  ~Semaphore();
  Semaphore(const Semaphore&) = delete;
  Semaphore& operator=(const Semaphore&) = delete;

  // Waits until `count` permits are free, and all earlier tasks have theirs. Keep the result for as
  // long as you need them. Fails with `operation_canceled`, and at once with `invalid_argument` if
  // the semaphore does not have that many. After a failure, the task holds nothing.
  Task<Result<Permit>> acquire(std::size_t count = 1);
  // Returns nothing if `acquire` would wait or fail.
  std::optional<Permit> try_acquire(std::size_t count = 1) noexcept;
  std::size_t available() const noexcept;

 private:
  class Waiter;
  static Task<Result<Permit>> wait_for(std::shared_ptr<State> state, std::size_t count);

  const std::shared_ptr<State> state_;
};

// Lets only one task at a time run a piece of code that contains `co_await`.
// It is not recursive: a task that locks it twice waits until it is canceled.
class Mutex {
 public:
  using Lock = Semaphore::Permit;

  // Keep the result, because destroying it unlocks the mutex. Fails only with `operation_canceled`.
  Task<Result<Lock>> lock() { return semaphore_.acquire(); }
  // Returns nothing if the mutex is locked.
  std::optional<Lock> try_lock() noexcept { return semaphore_.try_acquire(); }
  bool is_locked() const noexcept { return semaphore_.available() == 0; }

 private:
  Semaphore semaphore_{1};
};

}  // namespace piccolo
