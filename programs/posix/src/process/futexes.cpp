#include "process/futexes.hpp"

#include <linux/futex.h>

#include <algorithm>
#include <cerrno>

#include "piccolo/core/assert.hpp"
#include "process/process.hpp"

namespace piccolo::posix {

void Futexes::add(const FutexWaiter& waiter) {
  waiters_.push_back(waiter);
  waiter.thread->futex = {true, waiter.place, std::nullopt};
}

void Futexes::stop_waiting(Thread& thread) noexcept {
  if (thread.futex.is_queued)
    std::erase_if(waiters_, [&thread](const FutexWaiter& each) { return each.thread == &thread; });
  thread.futex = {};
}

void Futexes::wake(const FutexWaiter& waiter) noexcept {
  Thread& thread = *waiter.thread;
  PICCOLO_ASSERT(thread.futex.is_queued, "a futex wakes a thread that no longer waits");
  const int index = waiter.index;
  stop_waiting(thread);
  thread.futex.woken_at = index;
  thread.changed();
}

int Futexes::wake(const FutexPlace& place, int most, std::uint32_t bits) noexcept {
  int woken = 0;
  for (; woken < most; ++woken) {
    const auto found = std::ranges::find_if(waiters_, [&](const FutexWaiter& each) {
      return each.place == place && (each.bits & bits) != 0;
    });
    if (found == waiters_.end()) break;
    if (found->kind != FutexWaiter::Kind::plain) return -EINVAL;
    wake(*found);
  }
  return woken;
}

int Futexes::requeue(const FutexPlace& from, const FutexPlace& to, int most) noexcept {
  int moved = 0;
  for (FutexWaiter& each : waiters_) {
    if (moved == most) break;
    if (each.place != from) continue;
    if (each.kind != FutexWaiter::Kind::plain) return -EINVAL;
    each.place = each.thread->futex.place = to;
    ++moved;
  }
  return moved;
}

FutexWaiter* Futexes::first_at(const FutexPlace& place) noexcept {
  const auto found = std::ranges::find(waiters_, place, &FutexWaiter::place);
  return found == waiters_.end() ? nullptr : &*found;
}

int Futexes::lock_owner_for(int thread) const noexcept {
  const auto found = std::ranges::find_if(
      waiters_, [thread](const FutexWaiter& each) { return each.thread->id == thread; });
  return found == waiters_.end() ? 0 : found->lock_owner;
}

bool Futexes::hand_over(const FutexPlace& place, std::uint32_t bits) {
  const FutexWaiter* const first = first_at(place);
  if (first == nullptr) return false;
  const int owner = first->thread->id;
  const std::uint32_t word = static_cast<std::uint32_t>(owner) | FUTEX_WAITERS | bits;
  static_cast<void>(first->process->write_value(first->lock_address, word));
  wake(*first);
  for (FutexWaiter& each : waiters_) {
    if (each.place == place) each.lock_owner = owner;
  }
  return true;
}

void Futexes::hand_over_locks_of(int ended_thread) {
  for (;;) {
    const auto found = std::ranges::find(waiters_, ended_thread, &FutexWaiter::lock_owner);
    if (found == waiters_.end()) return;
    const FutexPlace place = found->place;
    hand_over(place, FUTEX_OWNER_DIED);
  }
}

}  // namespace piccolo::posix
