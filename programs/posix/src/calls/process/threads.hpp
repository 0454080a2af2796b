#pragma once

// System calls with which threads wait for each other.

#include <linux/futex.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <ctime>

#include "calls/call.hpp"

namespace piccolo::posix {

// ---- futex.cpp ----

inline constexpr std::uint64_t futex_command_bits = 0x7f;
inline constexpr std::array futex_operations{NAME_IN(futex_command_bits, FUTEX_WAIT),
                                             NAME_IN(futex_command_bits, FUTEX_WAKE),
                                             NAME_IN(futex_command_bits, FUTEX_REQUEUE),
                                             NAME_IN(futex_command_bits, FUTEX_CMP_REQUEUE),
                                             NAME_IN(futex_command_bits, FUTEX_WAKE_OP),
                                             NAME_IN(futex_command_bits, FUTEX_LOCK_PI),
                                             NAME_IN(futex_command_bits, FUTEX_UNLOCK_PI),
                                             NAME_IN(futex_command_bits, FUTEX_TRYLOCK_PI),
                                             NAME_IN(futex_command_bits, FUTEX_WAIT_BITSET),
                                             NAME_IN(futex_command_bits, FUTEX_WAKE_BITSET),
                                             NAME_IN(futex_command_bits, FUTEX_WAIT_REQUEUE_PI),
                                             NAME_IN(futex_command_bits, FUTEX_CMP_REQUEUE_PI),
                                             NAME_IN(futex_command_bits, FUTEX_LOCK_PI2),
                                             NAME(FUTEX_PRIVATE_FLAG),
                                             NAME(FUTEX_CLOCK_REALTIME)};

// For some operations, `timeout` is a second count.
SysResult sys_futex(const Call& call, Address word, Flags<futex_operations> operation,
                    std::uint32_t value, Address timeout, Address second_word,
                    std::uint32_t third_value);
SysResult sys_futex_waitv(const Call& call, GuestPtr<const futex_waitv> futexes, unsigned count,
                          unsigned flags, GuestPtr<const timespec> timeout, int clock);

// ---- threads.cpp ----

SysResult sys_set_tid_address(const Call& call, Address tid);
SysResult sys_set_robust_list(const Call& call, Address head, std::size_t size);
SysResult sys_get_robust_list(const Call& call, int tid, GuestPtr<std::uint64_t> head,
                              GuestPtr<std::size_t> size);
SysResult sys_rseq(const Call& call, Address area, std::uint32_t size, int flags,
                   std::uint32_t signature);
SysResult sys_sched_yield(const Call& call);

}  // namespace piccolo::posix
