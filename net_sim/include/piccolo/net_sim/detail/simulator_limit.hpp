#pragma once

#include <string_view>

namespace piccolo::detail {

// The rule of a `WorldFailure` that is no bug of a program: the simulator has reached a limit of
// its own. The first line of the detail names the limit and the fix.
inline constexpr std::string_view simulator_limit = "simulator limit";

// A line of standard error with this text says that a run which hangs may be at such a limit.
inline constexpr std::string_view may_wait_in_loop = "it may be waiting for time or another thread";

}  // namespace piccolo::detail
