#pragma once

// Waits for the network or for a time. Unlike those for a lock, a pipe, a child or the disk, they
// show that a process has more to do than to exit.

#include "process/process.hpp"

namespace piccolo::posix {

// The thread's call has to wait. For `Executable::goes_on`.
void note_wait(Process& process, const Thread& thread);
// The thread has been woken. For `Executable::waited_in_vain`.
void note_end_of_wait(Process& process, const Thread& thread);

}  // namespace piccolo::posix
