#include "process/robust_list.hpp"

#include <linux/futex.h>

#include <cstdint>
#include <utility>

#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

// struct robust_list_head. Bit 0 of each link is set if the lock has priority inheritance.
struct RobustListHead {
  std::uint64_t first = 0;
  std::uint64_t word_offset = 0;
  std::uint64_t in_progress = 0;
};

void release_lock(Process& process, const Thread& owner, const RobustListHead& head,
                  std::uint64_t link) {
  const bool inherits_priority = (link & 1U) != 0;
  const std::uint64_t address = (link & ~std::uint64_t{1}) + head.word_offset;
  const auto word = process.read_value<std::uint32_t>(address);
  if (!word || address % sizeof *word != 0) return;
  // The thread may have ended between unlocking and waking.
  bool wakes = link == head.in_progress && *word == 0;
  if ((*word & FUTEX_TID_MASK) == static_cast<std::uint32_t>(owner.id)) {
    const std::uint32_t released = (*word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
    wakes = process.write_value(address, released) && (*word & FUTEX_WAITERS) != 0;
  }
  if (wakes && !inherits_priority) process.table.futexes.wake(process.futex_place(address), 1);
}

void release_list(Process& process, const Thread& owner, std::uint64_t address) {
  const auto head = process.read_value<RobustListHead>(address);
  if (!head) return;
  std::uint64_t link = head->first;
  for (int count = 0; (link & ~std::uint64_t{1}) != address && count < ROBUST_LIST_LIMIT; ++count) {
    const auto next = process.read_value<std::uint64_t>(link & ~std::uint64_t{1});
    if (link != head->in_progress) release_lock(process, owner, *head, link);
    if (!next) return;
    link = *next;
  }
  if (head->in_progress != 0) release_lock(process, owner, *head, head->in_progress);
}

}  // namespace

void release_futexes(Process& process, Thread& thread) {
  process.table.futexes.stop_waiting(thread);
  if (const std::uint64_t list = std::exchange(thread.registered.robust_list, 0); list != 0)
    release_list(process, thread, list);
  process.table.futexes.hand_over_locks_of(thread.id);
}

}  // namespace piccolo::posix
