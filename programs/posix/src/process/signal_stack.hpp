#pragma once

// sigaltstack(2): the stack of a thread for its signal handlers.

#include <cerrno>
#include <csignal>
#include <cstdint>

namespace piccolo::posix {

// With the layout of stack_t.
struct SignalStack {
  static constexpr std::uint32_t disarms = 1U << 31U;  // SS_AUTODISARM

  bool contains(std::uint64_t pointer) const noexcept {
    return pointer > base && pointer - base <= size;
  }
  bool is_in_use(std::uint64_t pointer) const noexcept {
    return (flags & disarms) == 0 && contains(pointer);
  }
  // As a thread with this stack pointer sees it.
  SignalStack seen_from(std::uint64_t pointer) const noexcept {
    std::uint32_t state = is_in_use(pointer) ? SS_ONSTACK : 0;
    if (size == 0) state = SS_DISABLE;
    return {base, state | (flags & disarms), 0, size};
  }
  // 0, or a negative error number.
  int change(const SignalStack& wanted, std::uint64_t pointer) noexcept {
    constexpr std::uint64_t least = 2048;  // the kernel's MINSIGSTKSZ
    if (is_in_use(pointer)) return -EPERM;
    const std::uint32_t mode = wanted.flags & ~disarms;
    if (mode != 0 && mode != SS_ONSTACK && mode != SS_DISABLE) return -EINVAL;
    if (mode != SS_DISABLE && wanted.size < least) return -ENOMEM;
    *this = {wanted.base, wanted.flags, 0, wanted.size};
    if (mode == SS_DISABLE) base = size = 0;
    return 0;
  }

  std::uint64_t base = 0;
  std::uint32_t flags = SS_DISABLE;
  std::uint32_t padding = 0;
  std::uint64_t size = 0;
};

}  // namespace piccolo::posix
