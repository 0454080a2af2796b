#pragma once

// How a function node tells the kernel that an assertion of a test framework has failed: by an
// option of prctl(2) that Linux does not have. Its two arguments are strings: the text for the
// report, and the cause by which failures are grouped. The call ends the run and does not return.

#include <string>

namespace piccolo::posix {

class Process;
class Thread;

inline constexpr int failed_assertion_option = 0x50494341;  // "PICA"

// Throws `RuleFailed` with the rule `assertion`.
[[noreturn]] void fail_as_assertion(const Process& process, const Thread& thread,
                                    const std::string& text, std::string cause);

}  // namespace piccolo::posix
