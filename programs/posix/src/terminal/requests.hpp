#pragma once

// Classes of the requests in ioctl_tty(2).

#include <sys/ioctl.h>

#include <cstdint>

namespace piccolo::posix {

// The macros for these need struct termios2, which the C library lacks.
inline constexpr std::uint32_t tcgets2 = 0x802c'542a;
inline constexpr std::uint32_t tcsets2 = 0x402c'542b;
inline constexpr std::uint32_t tcsetsf2 = 0x402c'542d;

constexpr bool sets_terminal_settings(std::uint32_t request) noexcept {
  return (request >= TCSETS && request <= TCSETSF) || (request >= TCSETA && request <= TCSETAF) ||
         (request >= tcsets2 && request <= tcsetsf2);
}

// Whether it is subject to job control.
constexpr bool changes_terminal(std::uint32_t request) noexcept {
  return sets_terminal_settings(request) || request == TIOCSPGRP || request == TCFLSH ||
         request == TCXONC || request == TCSBRK || request == TCSBRKP || request == TIOCSBRK ||
         request == TIOCCBRK || request == TIOCSETD;
}

}  // namespace piccolo::posix
