// futex(2) and futex_waitv(2). No other thread runs during a call, so each is atomic.

#include <algorithm>
#include <array>
#include <cerrno>
#include <expected>
#include <optional>
#include <ranges>
#include <span>
#include <utility>
#include <vector>

#include "calls/process/threads.hpp"
#include "files/times.hpp"
#include "fs/mounts.hpp"
#include "piccolo/net_sim/host_info.hpp"
#include "process/deadline.hpp"
#include "scheduler/time_slice.hpp"
#include "time/clocks.hpp"

namespace piccolo::posix {
namespace {

struct FutexWord {
  std::uint64_t address = 0;
  FutexPlace place;
};

struct FutexTimeout {
  std::optional<Duration> time;
  std::optional<ClockBase> absolute_on;
};

// Each host has its own futexes, so a second one could not wake the first.
bool is_used_by_other_host(const Process& process, std::uint64_t address) {
  const Mounts& mounts = process.file_system.mounts();
  if (mounts.of_container().empty()) return false;
  const auto* const found = std::as_const(*process.memory).areas().find(address);
  if (found == nullptr || !found->second.is_shared) return false;
  Store* const store = mounts.shared_store(found->second.object->name.device);
  if (store == nullptr) return false;
  if (store->futex_host.empty()) store->futex_host = host_name(process.env);
  return store->futex_host != host_name(process.env);
}

OrErrno<FutexWord> find_word(const Call& call, std::uint64_t address, bool is_private) {
  if (address % sizeof(std::uint32_t) != 0) return std::unexpected(-EINVAL);
  if (address >= end_of_user_addresses) return std::unexpected(-EFAULT);
  if (is_private) return FutexWord{address, {call.process.memory.get(), address, true}};
  if (!call.process.read_value<std::uint32_t>(address)) return std::unexpected(-EFAULT);
  if (is_used_by_other_host(call.process, address))
    return std::unexpected(call.refuse(ENOSYS, "futexes of several hosts in a shared volume"));
  return FutexWord{address, call.process.futex_place(address)};
}

OrErrno<FutexTimeout> read_timeout(const Call& call, GuestPtr<const timespec> from,
                                   std::optional<ClockBase> absolute_on) {
  if (!from) return FutexTimeout();
  const std::optional<timespec> given = call.read(from);
  if (!given) return std::unexpected(-EFAULT);
  const std::optional<Duration> time = to_duration(*given);
  if (!time) return std::unexpected(-EINVAL);
  return FutexTimeout{time, absolute_on};
}

// False if the time has come.
bool wait_for_deadline(const Call& call, const FutexTimeout& timeout) {
  if (!timeout.absolute_on) return call.thread.wait_at_most(timeout.time);
  const Clocks& clocks = call.process.clocks;
  call.thread.set_deadline(clocks.when(*timeout.absolute_on, *timeout.time));
  return wait_until_clock(call.thread, clocks, *timeout.absolute_on, *timeout.time);
}

// Call it when a woken thread runs.
void count_overtaking(const Call& call) {
  Overtaking& own = call.thread.overtaking;
  const std::optional<std::uint32_t> word = std::exchange(own.word_at_wake, std::nullopt);
  const bool has_changed = word && word != call.process.read_value<std::uint32_t>(own.address);
  if (own.times > 0) call.thread.time_slice->continue_yields(call.process.env.clock.now());
  own.times = has_changed ? own.times + 1 : 0;
}

// For a thread that was queued. 0 or the index if it was woken since.
SysResult keep_waiting(const Call& call, const FutexTimeout& timeout) {
  Thread& thread = call.thread;
  SysResult result = -ETIMEDOUT;
  if (thread.futex.woken_at) {
    result = *thread.futex.woken_at;
    count_overtaking(call);
  } else if (wait_for_deadline(call, timeout)) {
    if (timeout.time && thread.interruption == Interruption::usual)
      thread.interruption = Interruption::fails;
    return call_waits;
  }
  call.process.table.futexes.stop_waiting(thread);
  return result;
}

bool has_begun_waiting(const Thread& thread) noexcept {
  return thread.futex.is_queued || thread.futex.woken_at;
}

SysResult compare_word(const Call& call, const FutexWord& word, std::uint32_t expected) {
  const auto value = call.process.read_value<std::uint32_t>(word.address);
  if (!value) return -EFAULT;
  return *value == expected ? 0 : -EAGAIN;
}

SysResult wait_at(const Call& call, const FutexWord& word, std::uint32_t expected,
                  std::uint32_t bits, const FutexTimeout& timeout) {
  if (bits == 0) return -EINVAL;
  if (const SysResult compared = compare_word(call, word, expected)) return compared;
  call.process.table.futexes.add({&call.process, &call.thread, word.place, bits});
  call.thread.overtaking.address = word.address;
  return keep_waiting(call, timeout);
}

// Linux wakes one thread even if it is asked for fewer.
int at_least_one(std::uint64_t count) noexcept { return std::max(static_cast<int>(count), 1); }

// FUTEX_WAKE_OP. True if the old value meets the condition.
OrErrno<bool> change_word(const Call& call, const FutexWord& word, std::uint32_t encoded) {
  const auto field = [encoded](unsigned shift) {  // 12 bits with a sign
    return static_cast<std::int32_t>(encoded << (20U - shift)) >> 20U;
  };
  const std::uint32_t operation = (encoded >> 28U) & 7U;
  const std::uint32_t comparison = (encoded >> 24U) & 15U;
  std::uint32_t operand = static_cast<std::uint32_t>(field(12));
  if (((encoded >> 28U) & FUTEX_OP_OPARG_SHIFT) != 0) operand = 1U << (operand & 31U);
  if (operation > FUTEX_OP_XOR) return std::unexpected(-ENOSYS);
  const auto old = call.process.read_value<std::uint32_t>(word.address);
  if (!old) return std::unexpected(-EFAULT);
  const std::array changed{operand, *old + operand, *old | operand, *old & ~operand,
                           *old ^ operand};
  if (!call.process.write_value(word.address, changed[operation])) return std::unexpected(-EFAULT);
  if (comparison > FUTEX_OP_CMP_GE) return std::unexpected(-ENOSYS);
  const auto left = static_cast<std::int32_t>(*old);
  const std::int32_t right = field(0);
  const std::array holds{left == right, left != right,  (left < right),
                         left <= right, (left > right), left >= right};
  return holds[comparison];
}

// ---- locks with priority inheritance ----

bool closes_circle(const Futexes& futexes, int thread, int owner) noexcept {
  while (owner != 0 && owner != thread) owner = futexes.lock_owner_for(owner);
  return owner == thread;
}

// Takes the lock for this thread and returns 0, or marks it as contended and returns its owner.
SysResult try_lock(const Call& call, const FutexWord& lock, int thread, bool has_more_waiters) {
  const auto value = call.process.read_value<std::uint32_t>(lock.address);
  if (!value) return -EFAULT;
  const auto owner = static_cast<int>(*value & FUTEX_TID_MASK);
  if (owner == thread) return -EDEADLK;
  ProcessTable& table = call.process.table;
  const FutexWaiter* const first = table.futexes.first_at(lock.place);
  if (first != nullptr && first->lock_owner != owner) return -EINVAL;
  std::uint32_t changed = *value | FUTEX_WAITERS;
  if (owner == 0) {
    changed = (*value & FUTEX_OWNER_DIED) | static_cast<std::uint32_t>(thread) |
              (has_more_waiters ? FUTEX_WAITERS : 0);
  }
  if (!call.process.write_value(lock.address, changed)) return -EFAULT;
  if (owner != 0 && table.find_thread(owner).thread == nullptr) return -ESRCH;
  return closes_circle(table.futexes, thread, owner) ? -EDEADLK : owner;
}

SysResult lock_word(const Call& call, const FutexWord& lock, const FutexTimeout& timeout) {
  const SysResult owner = try_lock(call, lock, call.thread.id, false);
  if (owner <= 0) return owner;
  call.process.table.futexes.add({&call.process, &call.thread, lock.place, UINT32_MAX, 0,
                                  FutexWaiter::Kind::lock, lock.place, lock.address,
                                  static_cast<int>(owner)});
  call.thread.interruption = Interruption::restarts;
  return keep_waiting(call, timeout);
}

SysResult unlock_word(const Call& call, const FutexWord& lock) {
  const auto value = call.process.read_value<std::uint32_t>(lock.address);
  if (!value) return -EFAULT;
  if (static_cast<int>(*value & FUTEX_TID_MASK) != call.thread.id) return -EPERM;
  Futexes& futexes = call.process.table.futexes;
  const FutexWaiter* const first = futexes.first_at(lock.place);
  if (first == nullptr) return call.process.write_value(lock.address, 0U) ? 0 : -EFAULT;
  if (first->kind != FutexWaiter::Kind::lock) return -EINVAL;
  futexes.hand_over(lock.place, 0);
  return 0;
}

SysResult wait_for_requeue(const Call& call, const FutexWord& word, std::uint32_t expected,
                           const FutexWord& lock, const FutexTimeout& timeout) {
  if (word.place == lock.place) return -EINVAL;
  if (const SysResult compared = compare_word(call, word, expected)) return compared;
  call.process.table.futexes.add({&call.process, &call.thread, word.place, UINT32_MAX, 0,
                                  FutexWaiter::Kind::for_lock, lock.place, lock.address});
  call.thread.interruption = Interruption::restarts;
  return keep_waiting(call, timeout);
}

SysResult requeue_to_lock(const Call& call, const FutexWord& word, const FutexWord& lock,
                          int most) {
  Futexes& futexes = call.process.table.futexes;
  SysResult count = 0;
  for (; count <= most; ++count) {
    FutexWaiter* const waiter = futexes.first_at(word.place);
    if (waiter == nullptr) break;
    if (waiter->kind != FutexWaiter::Kind::for_lock || waiter->lock_place != lock.place)
      return -EINVAL;
    const SysResult owner = try_lock(call, lock, waiter->thread->id, most > 0);
    if (owner < 0) return owner;
    if (owner == 0) {
      futexes.wake(*waiter);
      continue;
    }
    waiter->place = waiter->thread->futex.place = lock.place;
    waiter->kind = FutexWaiter::Kind::lock;
    waiter->lock_owner = static_cast<int>(owner);
  }
  return count;
}

// ---- operations ----

struct FutexRequest {
  int command = 0;
  FutexWord word;
  std::uint32_t value = 0;
  FutexTimeout timeout;
  int second_count = 0;
  std::uint32_t third_value = 0;
};

SysResult requeue_waiters(const Call& call, const FutexRequest& request, const FutexWord& to) {
  const auto to_wake = static_cast<int>(request.value);
  if (to_wake < 0 || request.second_count < 0) return -EINVAL;
  const bool is_to_lock = request.command == FUTEX_CMP_REQUEUE_PI;
  if (is_to_lock && (to_wake != 1 || request.word.place == to.place)) return -EINVAL;
  if (request.command != FUTEX_REQUEUE) {
    if (const SysResult compared = compare_word(call, request.word, request.third_value))
      return compared;
  }
  if (is_to_lock) return requeue_to_lock(call, request.word, to, request.second_count);
  Futexes& futexes = call.process.table.futexes;
  const int woken = futexes.wake(request.word.place, to_wake);
  if (woken < 0) return woken;
  const int moved = futexes.requeue(request.word.place, to.place, request.second_count);
  return moved < 0 ? moved : woken + moved;
}

SysResult wake_and_change(const Call& call, const FutexRequest& request, const FutexWord& second) {
  const OrErrno<bool> wakes_second = change_word(call, second, request.third_value);
  if (!wakes_second) return wakes_second.error();
  Futexes& futexes = call.process.table.futexes;
  const int woken = futexes.wake(request.word.place, at_least_one(request.value));
  if (woken < 0 || !*wakes_second) return woken;
  const int more = futexes.wake(second.place, std::max(request.second_count, 1));
  return more < 0 ? more : woken + more;
}

// On Linux, a woken thread races for the lock with its waker and with the others that were woken,
// and wins in the end. Here it could lose in the same way each time, so they give way to it.
SysResult wake_waiters(const Call& call, const FutexRequest& request, std::uint32_t bits) {
  constexpr int overtaken_max = 8;
  Futexes& futexes = call.process.table.futexes;
  const FutexWord& word = request.word;
  const int most = at_least_one(request.value);
  const auto is_woken = [&](const FutexWaiter& each) {
    return each.place == word.place && (each.bits & bits) != 0;
  };
  auto woken = futexes.waiters() | std::views::filter(is_woken) | std::views::take(most);
  const Thread* loser = nullptr;
  for (const FutexWaiter& each : woken) {
    Overtaking& its = each.thread->overtaking;
    if (std::exchange(its.place, word.place) != word.place) its.times = 0;
    its.word_at_wake = call.process.read_value<std::uint32_t>(word.address);
    if (its.times >= (loser != nullptr ? loser->overtaking.times + 1 : overtaken_max))
      loser = each.thread;
  }
  if (loser != nullptr) {
    // It varies, so that it does not keep ending just when another thread releases the lock.
    const Duration pause = std::chrono::microseconds(1) + Duration(loser->overtaking.times);
    call.thread.time_slice->give_way(pause);
    for (const FutexWaiter& each : woken) {
      if (each.thread != loser) each.thread->time_slice->give_way(pause);
    }
  }
  return futexes.wake(word.place, most, bits);
}

SysResult with_one_word(const Call& call, const FutexRequest& request) {
  const FutexWord& word = request.word;
  switch (request.command) {
    case FUTEX_WAIT:
      return wait_at(call, word, request.value, UINT32_MAX, request.timeout);
    case FUTEX_WAIT_BITSET:
      return wait_at(call, word, request.value, request.third_value, request.timeout);
    case FUTEX_WAKE:
      return wake_waiters(call, request, UINT32_MAX);
    case FUTEX_WAKE_BITSET:
      if (request.third_value == 0) return -EINVAL;
      return wake_waiters(call, request, request.third_value);
    case FUTEX_TRYLOCK_PI: {
      const SysResult owner = try_lock(call, word, call.thread.id, false);
      return owner > 0 ? -EAGAIN : owner;
    }
    case FUTEX_UNLOCK_PI:
      return unlock_word(call, word);
    default:
      return lock_word(call, word, request.timeout);
  }
}

}  // namespace

SysResult sys_futex(const Call& call, Address word, Flags<futex_operations> operation,
                    std::uint32_t value, Address timeout, Address second_word,
                    std::uint32_t third_value) {
  const int command = operation.value & FUTEX_CMD_MASK;
  const bool has_any_clock =
      command == FUTEX_WAIT_BITSET || command == FUTEX_WAIT_REQUEUE_PI || command == FUTEX_LOCK_PI2;
  const bool is_on_wall = operation.has(FUTEX_CLOCK_REALTIME);
  std::optional<ClockBase> absolute_on;
  if (has_any_clock) absolute_on = ClockBase::monotonic;
  if (is_on_wall || command == FUTEX_LOCK_PI) absolute_on = ClockBase::wall;
  const bool waits = has_any_clock || command == FUTEX_WAIT || command == FUTEX_LOCK_PI;
  const OrErrno<FutexTimeout> time = read_timeout(call, {waits ? timeout.value : 0}, absolute_on);
  if (has_begun_waiting(call.thread)) return keep_waiting(call, time.value_or(FutexTimeout()));
  if (!time) return time.error();
  if (command < 0 || command > FUTEX_LOCK_PI2 || command == FUTEX_FD) return -ENOSYS;
  if (is_on_wall && !has_any_clock) return -ENOSYS;

  const bool is_private = operation.has(FUTEX_PRIVATE_FLAG);
  const OrErrno<FutexWord> first = find_word(call, word.value, is_private);
  if (!first) return first.error();
  const FutexRequest request{command,    *first, value, *time, static_cast<int>(timeout.value),
                             third_value};
  const bool requeues =
      command == FUTEX_REQUEUE || command == FUTEX_CMP_REQUEUE || command == FUTEX_CMP_REQUEUE_PI;
  if (!requeues && command != FUTEX_WAKE_OP && command != FUTEX_WAIT_REQUEUE_PI)
    return with_one_word(call, request);
  const OrErrno<FutexWord> second = find_word(call, second_word.value, is_private);
  if (!second) return second.error();
  if (requeues) return requeue_waiters(call, request, *second);
  if (command == FUTEX_WAKE_OP) return wake_and_change(call, request, *second);
  return wait_for_requeue(call, *first, value, *second, *time);
}

SysResult sys_futex_waitv(const Call& call, GuestPtr<const futex_waitv> futexes, unsigned count,
                          unsigned flags, GuestPtr<const timespec> timeout, int clock) {
  if (flags != 0 || count == 0 || count > FUTEX_WAITV_MAX || !futexes) return -EINVAL;
  if (timeout && clock != CLOCK_MONOTONIC && clock != CLOCK_REALTIME) return -EINVAL;
  const OrErrno<FutexTimeout> time =
      read_timeout(call, timeout, clock == CLOCK_REALTIME ? ClockBase::wall : ClockBase::monotonic);
  if (has_begun_waiting(call.thread)) return keep_waiting(call, time.value_or(FutexTimeout()));
  if (!time) return time.error();
  std::vector<futex_waitv> entries(count);
  if (!call.process.read(std::as_writable_bytes(std::span(entries)), futexes.address))
    return -EFAULT;
  std::vector<FutexWord> words;
  for (const futex_waitv& each : entries) {
    if ((each.flags | FUTEX_PRIVATE_FLAG) != (FUTEX_32 | FUTEX_PRIVATE_FLAG) ||
        each.__reserved != 0) {
      return -EINVAL;
    }
    const auto word = find_word(call, each.uaddr, (each.flags & FUTEX_PRIVATE_FLAG) != 0);
    if (!word) return word.error();
    words.push_back(*word);
  }
  for (std::size_t i = 0; i < count; ++i) {
    const auto expected = static_cast<std::uint32_t>(entries[i].val);
    if (const SysResult compared = compare_word(call, words[i], expected)) return compared;
  }
  int index = 0;
  for (const FutexWord& each : words)
    call.process.table.futexes.add({&call.process, &call.thread, each.place, UINT32_MAX, index++});
  // Another process may change one of the others.
  if (count > 1) call.thread.futex.place = {};
  return keep_waiting(call, *time);
}

}  // namespace piccolo::posix
