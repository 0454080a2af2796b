#pragma once

// A failure often quotes a line of a server's log, which has numbers that say nothing about the
// user's data: a process id, a port, a size. A client can happen to send the same number, so the
// path of a failure must not follow these.

#include <string>

namespace piccolo::sim {

// Replaces with spaces each number that the text itself marks as such: by a label, as in `pid
// 1043`, by a unit, as in `8192 bytes`, or by its place in the prefix of a log line.
void blank_machine_numbers(std::string& text);

}  // namespace piccolo::sim
