#include "process/deadlock.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/futex.h>

#include <algorithm>
#include <csignal>
#include <set>
#include <string>
#include <vector>

#include "image/call_stack.hpp"
#include "machine/debug_hooks.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "process/process_tree.hpp"

namespace piccolo::posix {
namespace {

using Threads = std::vector<const Thread*>;

// The beginning of pthread_mutex_t in the GNU C library.
struct Mutex {
  std::int32_t lock = 0;
  std::uint32_t count = 0;
  std::int32_t owner = 0;
  std::uint32_t users = 0;
  std::int32_t kind = 0;
};

// 0 if the thread does not wait, or another process can wake it.
std::uint64_t address_of_wait(const Process& process, const Thread& thread) {
  const FutexWait& wait = thread.futex;
  return wait.is_queued && wait.place.memory == process.memory.get() ? wait.place.address : 0;
}

bool waits_forever(const Process& process, const Thread& thread) {
  return address_of_wait(process, thread) != 0 && !thread.has_wake_time() &&
         !process.is_interrupted(thread);
}

// The thread whose end `thread` waits for, or null. In musl, all threads clear the same word, which
// is a lock.
const Thread* joined_by(const Process& process, const Thread& thread) {
  const std::uint64_t address = address_of_wait(process, thread);
  const auto& all = process.threads();
  if (std::ranges::count(all, address, &Thread::clear_at_end) != 1) return nullptr;
  return &*std::ranges::find(all, address, &Thread::clear_at_end);
}

// The thread that has locked the mutex that `thread` waits for. Null if that is not a mutex.
const Thread* owner_for(Process& process, const Thread& thread) {
  constexpr std::int32_t locked_with_waiters = 2;
  constexpr std::int32_t last_kind = 3;  // PTHREAD_MUTEX_ADAPTIVE_NP
  constexpr std::int32_t kind_bits = 0x7f;
  Mutex mutex;
  const std::uint64_t address = address_of_wait(process, thread);
  if (!process.read(std::as_writable_bytes(std::span(&mutex, 1)), address)) return nullptr;
  // The word of a robust mutex, or of one with priority inheritance, is the id of its owner.
  const bool has_id = static_cast<std::uint32_t>(mutex.lock) ==
                      (static_cast<std::uint32_t>(mutex.owner) | FUTEX_WAITERS);
  const bool is_plain = mutex.lock == locked_with_waiters && (mutex.kind & kind_bits) <= last_kind;
  if (mutex.users == 0 || !(is_plain || has_id)) return nullptr;
  const auto& all = process.threads();
  const auto found = std::ranges::find(all, mutex.owner, &Thread::id);
  return found != all.end() ? &*found : nullptr;
}

// Empty if the thread is in no circle.
Threads find_circle(Process& process, const Thread& first) {
  Threads circle;
  const Thread* next = &first;
  do {
    if (!waits_forever(process, *next) || circle.size() == process.threads().size()) return {};
    circle.push_back(next);
    const Thread* const joined = joined_by(process, *next);
    next = joined != nullptr ? joined : owner_for(process, *next);
  } while (next != nullptr && next != &first);
  return next != nullptr ? circle : Threads{};
}

// Or ended, by another process.
bool can_be_woken(Process& process) {
  if (process.tree.processes().size() > 1) return true;
  constexpr SignalSet standard = signal_set(first_real_time_signal) - 1;
  const bool has_handlers =
      (process.signals.caught() & standard & ~(crash_signals | signal_set(SIGPIPE))) != 0;
  // Nobody sends a signal to a stress test.
  if (has_handlers && !piccolo::detail::Preemptions::of(process.env).is_stress_test) return true;
  return process.timers.can_wake();
}

std::string describe_wait(Process& process, const Thread& thread) {
  if (const Thread* const joined = joined_by(process, thread))
    return fmt::format("thread {} waits for the end of thread {}", thread.id, joined->id);
  const std::string lock = name_of_data(*process.memory, address_of_wait(process, thread));
  if (const Thread* const owner = owner_for(process, thread))
    return fmt::format("thread {} waits for the mutex {} of thread {}", thread.id, lock, owner->id);
  return fmt::format("thread {} waits at {}", thread.id, lock);
}

[[noreturn]] void report(Process& process, const Threads& threads, std::string_view what) {
  std::set<std::string> places;
  std::string stacks;
  for (const Thread* const each : threads) {
    const CallStack stack = call_stack(*process.memory, each->cpu);
    places.insert(stack.place);
    stacks += fmt::format("\n{}:\n  {}", describe_wait(process, *each),
                          fmt::join(stack.functions, "\n  "));
  }
  note_failure(process, threads.front()->cpu, fmt::format("deadlock: {}", what));
  throw RuleFailed("deadlock", fmt::format("{}: {}{}", what, fmt::join(places, ", "), stacks));
}

}  // namespace

void check_for_deadlock(Process& process, const Thread* about_to_wait) {
  if (about_to_wait != nullptr) {
    if (!waits_forever(process, *about_to_wait)) return;
    const Threads circle = find_circle(process, *about_to_wait);
    if (!circle.empty()) report(process, circle, "threads wait for each other");
  }
  Threads all;
  for (const Thread& each : process.threads()) {
    if (!waits_forever(process, each)) return;
    all.push_back(&each);
  }
  if (!all.empty() && !can_be_woken(process)) report(process, all, "all threads wait forever");
}

bool can_others_wake(Process& process, const Thread& thread) {
  return can_be_woken(process) || std::ranges::any_of(process.threads(), [&](const Thread& each) {
           return &each != &thread && !waits_forever(process, each);
         });
}

}  // namespace piccolo::posix
