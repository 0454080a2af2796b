#pragma once

// Ends the run because of what a thread did. The report has the stack of the thread.
//
// Many programs catch a fault, print a report, and then abort or exit. Such a crash is reported
// with the signal and the place of the fault. A fault that the program recovers from is no crash.
//
// Crashes are thrown as RuleFailed with the rule `crash`. Their cause is the program, the signal
// and the place.

#include <csignal>
#include <cstdint>
#include <string>
#include <string_view>

#include "process/process.hpp"

namespace piccolo::posix {

// The signal is about to end the process.
void check_fatal_signal(Process& process, const Thread& thread, const siginfo_t& info);
// The thread is about to end the process with exit_group(2).
void check_exit(Process& process, Thread& thread, int code);

// Call it before a handler runs. True if this has set `Thread::crash_origin`, which still needs the
// address of the frame.
bool note_possible_crash(Process& process, Thread& thread, const siginfo_t& info);
// Call it after rt_sigreturn(2) has restored this frame.
void note_end_of_handler(Process& process, Thread& thread, std::uint64_t frame);
// Call it at each system call of a thread with a `crash_origin`.
void forget_recovered_fault(Thread& thread) noexcept;

struct CrashText {
  std::string what;     // "`cache` crashed with SIGSEGV"
  std::string address;  // " at address 0x8"; it is not part of the cause
  std::string place;    // " in insert at cache.cpp:12"
  std::string lines;    // each after a line break
};

// These only return if an observer tolerates the crash.
void report_crash(Process& process, const CrashOrigin& origin);
void fail_as_crash(Process& process, const CpuState& cpu, const CrashText& text);

// " in insert at cache.cpp:12", and the stack on further lines.
std::string place_and_stack(Process& process, const CpuState& cpu);

}  // namespace piccolo::posix
