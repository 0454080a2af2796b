#pragma once

// An interpreter as it was when it had loaded its modules. See docs/internals/saved-starts.md.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "calls/make_call.hpp"
#include "process/process.hpp"
#include "starts/seed_variable.hpp"

namespace piccolo::posix {

// What a start sees in place of the random numbers and the clocks of its run.
struct StartWorld {
  bool operator==(const StartWorld&) const = default;

  std::uint64_t random_key = 0;
  Duration monotonic{0};
  Duration wall{0};  // since 1970
};

// A call that depends on the kernel's state, or changes it.
struct RecordedCall {
  std::array<std::uint64_t, 7> registers{};  // its number and arguments
  std::string inputs;                        // that it has read from the program
  SysResult result = 0;                      // `call_continues` if it has ended the start
  std::uint64_t digest = 0;                  // see `CallTape`
  bool changes_state = false;
};

// A thread between two system calls. One that waits in a call is about to make it again.
struct SavedThread {
  explicit SavedThread(const Thread& thread);
  void restore(Thread& thread) const;

  std::string name;
  CpuState cpu;
  SignalSet blocked_signals;
  SignalStack signal_stack;
  std::uint64_t clear_at_end;
  RegisteredMemory registered;
};

struct SavedProcess {
  explicit SavedProcess(std::shared_ptr<AddressSpace> snapshot);
  ~SavedProcess();
  SavedProcess(const SavedProcess&) = delete;
  SavedProcess& operator=(const SavedProcess&) = delete;

  const std::shared_ptr<AddressSpace> memory;  // nothing runs in it
  std::vector<SavedThread> threads;            // in the order of their ids
  std::vector<SeedCopy> seed_copies;
  std::size_t calls = 0;    // how many of the recorded ones it has made
  std::size_t modules = 0;  // that it has opened
  Duration elapsed{0};      // on its clocks
};

struct SavedStart {
  // Up to the first that concerns the outside. Later ones decide where the start is cut.
  std::vector<RecordedCall> calls;
  std::unique_ptr<SavedProcess> process;  // null if the program must start cold
};

}  // namespace piccolo::posix
