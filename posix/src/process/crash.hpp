#pragma once

// Ends the run because of what a thread did. The report has the stack of the thread.

#include <cstdint>
#include <optional>
#include <string_view>

#include "process/process.hpp"

namespace piccolo::posix {

// Throws RuleFailed with the rule `crash`. Its cause is the program, the signal and the place.
// `address`: the one that the processor could not access, if it raised the signal.
[[noreturn]] void report_crash(Process& process, const Thread& thread, int signal,
                               std::optional<std::uint64_t> address = std::nullopt);

// Throws std::runtime_error. `what` follows the name of the program.
[[noreturn]] void report_with_stack(Process& process, const Thread& thread, std::string_view what);

}  // namespace piccolo::posix
