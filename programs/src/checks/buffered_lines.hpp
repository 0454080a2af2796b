#pragma once

// Decides whether text from `Observer::program_buffered` matters for the checks.

#include <string_view>

namespace piccolo::programs {

// Whether any complete line is a valid check, other than a probe.
bool has_check_line(std::string_view lines);

// Whether the lines were printed at different times, and then held back, so that a verdict can be
// wrong. A batch of `@has`, `@acked` or `@call` may well be printed at once; a call and its result
// not.
bool has_delayed_check(std::string_view lines);

}  // namespace piccolo::programs
