#pragma once

// Decides whether a system call bypasses the simulation. Reading files does not, and neither does
// writing to standard output, standard error, a pipe, a device or memory.

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "run/real_calls/call_trap.hpp"

namespace piccolo::sim {

struct RealCall {
  enum class Kind : std::uint8_t { file, socket, thread };  // `thread` includes processes
  static constexpr std::size_t kinds = 3;

  Kind kind = Kind::file;
  std::string_view name;         // of the system call
  std::array<char, 256> path{};  // ends with a NUL; empty if the call is not about a file
};

// Can be called in a signal handler.
std::optional<RealCall> real_call_in(const TrappedCall& call) noexcept;

// Writing to the files that are standard output and standard error at the first call of this stays
// harmless, even after a worker process has redirected them.
void remember_standard_streams() noexcept;

}  // namespace piccolo::sim
