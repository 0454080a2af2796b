#pragma once

// The memory that gdb's script reads and writes, and the functions that it knows. The script has
// the offsets of the members and the values of the enumerators.

#include <array>
#include <cstddef>
#include <cstdint>

#include "machine/cpu.hpp"

namespace piccolo::posix {

enum class DebugEvent : std::uint8_t {
  first_program,
  thread_runs,          // see `running`
  code_moves,           // from `begin` to `end`
  thread_fails,         // the reason is in `reply`
  simulator_faults,     // the signal is in `begin`
  single_steps,         // gdb must pass SIGTRAP while `is_stepping`
  thread_is_preempted,  // the reason is in `reply`
};

// When gdb wants `thread_runs`.
enum class DebugWants : std::uint8_t {
  nothing,
  new_code,     // the thread has code that gdb has not been told of since it last moved
  each_switch,  // also for each change to another process
};

// A row in each line, with tabs between the cells.
struct DebugTable {
  const char* text = nullptr;
  std::size_t size = 0;
};

struct DebuggerLink {
  static constexpr std::int64_t list_threads = -1;

  // gdb writes these four, and `watched`.
  std::uint64_t is_attached = 0;
  std::uint64_t wants = 0;
  std::uint64_t forgets = 0;       // 1: all code is new again
  std::uint64_t passes_traps = 0;  // 0: it needs `single_steps` first

  std::uint64_t event = 0;
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  const RunningCpu* cpu = nullptr;
  const volatile int* is_stepping = nullptr;
  const void* stack = nullptr;  // the end of one for `serve`
  // Sets `reply` to all threads; or, for an index in that list, moves the memory of the thread to
  // its addresses and describes it as in `running`.
  void (*serve)(std::int64_t request) = nullptr;
  DebugTable running;  // the thread that has run last, and the code that it has mapped
  DebugTable reply;

  // The code that can have breakpoints.
  std::uint64_t watched_count = 0;
  std::array<std::array<std::uint64_t, 2>, 128> watched{};
};

DebuggerLink& debugger_link() noexcept;
// gdb handles it, and may change the link.
void tell_debugger(DebugEvent event, std::uint64_t begin = 0, std::uint64_t end = 0) noexcept;

}  // namespace piccolo::posix

// `sim` passes these to gdb, through weak references.
extern "C" {
void* piccolo_posix_debug_link() noexcept;
// gdb has a breakpoint here.
void piccolo_posix_debug_event() noexcept;
}
