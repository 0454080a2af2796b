#pragma once

// set_robust_list(2): locks that the kernel releases when their owner ends.

#include "process/process.hpp"

namespace piccolo::posix {

// At the end of a thread, and at execve(2). The next owners get EOWNERDEAD.
void release_futexes(Process& process, Thread& thread);

}  // namespace piccolo::posix
