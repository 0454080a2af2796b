#pragma once

// futex(2): where the threads of a host wait for locks and for each other.

#include <cstdint>
#include <optional>
#include <vector>

namespace piccolo::posix {

class Process;
class Thread;

// Where a thread waits. Processes that share memory can have different addresses for it.
struct FutexPlace {
  const void* memory = nullptr;  // only compared
  std::uint64_t address = 0;
  bool is_private = false;  // FUTEX_PRIVATE_FLAG; both sides must agree
  bool operator==(const FutexPlace&) const = default;
};

// What a thread knows of its wait.
struct FutexWait {
  bool is_queued = false;
  FutexPlace place;             // where it began to wait
  std::optional<int> woken_at;  // the index of the futex that has ended the wait
};

// A woken thread is overtaken if the word changes again before it runs, as when the waker takes the
// lock back.
struct Overtaking {
  std::uint64_t address = 0;                  // of its last wait
  FutexPlace place;                           // of its last wake-up
  std::optional<std::uint32_t> word_at_wake;  // until the thread runs
  int times = 0;                              // in a row, at that place
};

struct FutexWaiter {
  enum class Kind : std::uint8_t {
    plain,
    lock,      // FUTEX_LOCK_PI
    for_lock,  // FUTEX_WAIT_REQUEUE_PI, until it is requeued
  };
  Process* process = nullptr;
  Thread* thread = nullptr;
  FutexPlace place;
  std::uint32_t bits = UINT32_MAX;
  int index = 0;  // among those of futex_waitv(2)
  Kind kind = Kind::plain;
  // The lock that it waits for, or will wait for.
  FutexPlace lock_place = {};
  std::uint64_t lock_address = 0;
  int lock_owner = 0;
};

// Those that came first are woken first.
class Futexes {
 public:
  void add(const FutexWaiter& waiter);
  const std::vector<FutexWaiter>& waiters() const noexcept { return waiters_; }
  // Also forgets that the thread was woken.
  void stop_waiting(Thread& thread) noexcept;
  // These return the number of threads, or -EINVAL if one of them waits for a lock.
  int wake(const FutexPlace& place, int most, std::uint32_t bits = UINT32_MAX) noexcept;
  int requeue(const FutexPlace& from, const FutexPlace& to, int most) noexcept;

  // ---- locks with priority inheritance, whose word holds the id of their owner ----
  // Valid until the next change.
  FutexWaiter* first_at(const FutexPlace& place) noexcept;
  // The owner of the lock that this thread waits for, or 0.
  int lock_owner_for(int thread) const noexcept;
  void wake(const FutexWaiter& waiter) noexcept;
  // Makes the first waiter the owner, and adds `bits` to the word. False if there is none.
  bool hand_over(const FutexPlace& place, std::uint32_t bits);
  void hand_over_locks_of(int ended_thread);

 private:
  std::vector<FutexWaiter> waiters_;
};

}  // namespace piccolo::posix
