#pragma once

// The arguments of a system call as text, in the notation of strace(1).

#include <optional>
#include <string>

#include "calls/call.hpp"
#include "calls/row.hpp"

namespace piccolo::posix {

// Whether the text of the argument depends on the result of the call.
bool shows_output(const Row& row, std::size_t index) noexcept;

// Without a `result`, an output is only an address. So is whatever the program cannot read. The
// text is printable ASCII, and long strings and arrays are cut.
std::string argument_text(const Call& call, const Row& row, const Registers& registers,
                          std::size_t index, std::optional<SysResult> result);

}  // namespace piccolo::posix
