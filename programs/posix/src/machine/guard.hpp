#pragma once

// Keeps simulated programs away from the real machine: the kernel stops each system call that code
// in the memory of a program makes (seccomp(2)), and each of its faults ends the program only.
//
// A guard cannot be removed. It does not affect other code of this process, nor its children.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "machine/cpu.hpp"

namespace piccolo::posix {

// The memory of simulated programs lies here, where Linux maps nothing by itself.
inline constexpr std::uint64_t programs_begin = 0x2000'0000'0000;
inline constexpr std::uint64_t programs_end = 0x5000'0000'0000;
// A program with ThreadSanitizer must be here, and then uses the addresses below `programs_begin`.
inline constexpr std::uint64_t tsan_program_begin = 0x5500'0000'0000;
inline constexpr std::uint64_t tsan_program_end = tsan_program_begin + (std::uint64_t{320} << 30U);

// Whether the system calls of code at this address are stopped.
constexpr bool is_guarded(std::uint64_t address) noexcept {
  return address >> 32U == 0 || (address >= programs_begin && address < programs_end) ||
         (address >= tsan_program_begin && address < tsan_program_end);
}

// Guards the calling thread. Call it before each program. Throws std::system_error with the reason
// if this machine cannot run programs.
void guard_thread();

// Copies between the simulator and a program. False if the program's memory cannot be accessed.
[[nodiscard]] bool copy_to_program(std::uint64_t to, std::span<const std::byte> from) noexcept;
[[nodiscard]] bool copy_from_program(std::span<std::byte> to, std::uint64_t from) noexcept;

// ---- for cpu.cpp ----
RunningCpu& running_cpu() noexcept;
std::uint64_t host_thread_storage() noexcept;

}  // namespace piccolo::posix
