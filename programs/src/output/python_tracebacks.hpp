#pragma once

// Finds the separate failures in a Python traceback, as pytest or Python itself prints it.
//
// Python shows an exception together with the one that was being handled when it was raised. The
// earlier one is a failure of its own if, for example, an assertion failed and the clean-up then
// failed too. It is not if a library has caught it and raised its own exception instead; such an
// exception never reaches the code of the test. If it does reach that code, the test may still have
// handled it. So it is only certain if it is an assertion that no visible `except` has caught,
// or if the source in the traceback shows that it was leaving the test through `finally`.

#include "message_lines.hpp"

namespace piccolo::programs {

// The messages of all failures, in order. `last` is the message of the exception that ended the
// test. It is the last element, unless it is a group of exceptions, whose members then replace it.
Messages python_failures(const TextLines& lines, std::string last);

// The message of the last exception in the lines that pytest marks with `E`. It can be empty.
std::string marked_exception(const TextLines& lines);

}  // namespace piccolo::programs
