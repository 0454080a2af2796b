#pragma once

#include "process/process.hpp"

namespace piccolo::posix {

// Call it when the dynamic linker has finished. If the run has saved starts and the program suits
// them, the process continues from one, possibly with more threads.
void use_saved_start(Process& process);

}  // namespace piccolo::posix
