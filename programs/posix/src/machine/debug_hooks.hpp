#pragma once

// What gdb must know of the simulated kernel. debug/debugger.cpp implements it. No hook changes a
// run.

#include <cstdint>
#include <string_view>

namespace piccolo::posix {

class Process;
class Thread;
struct CpuState;

struct DebugHooks {
  // Before the pages at these real addresses are moved, replaced or unmapped.
  void (*pages_change)(std::uint64_t address, std::uint64_t size) noexcept;
  // Before the thread continues its code, and before each attempt of a system call.
  void (*thread_runs)(Process& process, const Thread& thread);
  void (*thread_fails)(const Process& process, const CpuState& cpu, std::string_view why);
  void (*thread_is_preempted)(const Process& process, const Thread& thread, std::string_view why);
  // Before `run_one_instruction` sets the trap flag.
  void (*steps)() noexcept;
  // In the handler of a fault that is not a program's, before it happens again.
  void (*simulator_faults)(int signal) noexcept;
};

// Null unless this process runs in `debug`.
inline const DebugHooks* debug_hooks = nullptr;

// Call it before the exception that fails the run. `cpu` has the registers at the cause.
inline void note_failure(const Process& process, const CpuState& cpu, std::string_view why) {
  if (debug_hooks != nullptr) debug_hooks->thread_fails(process, cpu, why);
}

}  // namespace piccolo::posix
