#pragma once

#include "process/process.hpp"

namespace piccolo::posix {

// Runs a thread of a program until it ends: continues it, makes its system calls, and calls its
// signal handlers. Throws std::runtime_error if the program crashes, or needs something that is not
// simulated.
Task<void> run_thread(Process* process, Thread* thread);

}  // namespace piccolo::posix
