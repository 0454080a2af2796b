#pragma once

// Go's race detector prints a report and lets the program continue. The report is a crash, like
// that of a sanitizer, wherever the program sends it.

#include <cstddef>
#include <cstdint>

namespace piccolo::posix {

class Process;
class Thread;

// Call it for each write(2). Throws `RuleFailed` at the end of a report.
void watch_for_race_report(Process& process, const Thread& thread, std::uint64_t data,
                           std::size_t size);

}  // namespace piccolo::posix
