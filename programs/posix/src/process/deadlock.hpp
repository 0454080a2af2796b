#pragma once

// Finds threads that can never continue, because they wait for each other.

#include "process/process.hpp"

namespace piccolo::posix {

// Call it before a thread waits, and after one has ended. Throws RuleFailed with the stacks and
// locks of the threads if
//   * threads wait for each other in a circle, each for a mutex of the next one or for its end;
//   * all threads of the only process wait without a time limit, and no timer and no handler for a
//     signal can wake them.
// Threads that wait for work are fine as long as another one can give it to them.
void check_for_deadlock(Process& process, const Thread* about_to_wait);

// False if all other threads wait forever, and no other process, timer or handler can end that.
bool can_others_wake(Process& process, const Thread& thread);

}  // namespace piccolo::posix
