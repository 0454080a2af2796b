#pragma once

// Tells the limits of the simulator from the bugs of programs. A run that reaches a limit is
// unfinished: it has neither passed nor failed. Each text is one line with the limit and the fix,
// which the stack of a thread may follow.

#include <cstdint>
#include <exception>
#include <optional>
#include <string>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

bool is_unfinished(const RunResult& run) noexcept;
RunResult unfinished_run(std::uint64_t seed, std::string limit);
// The same run, but unfinished if its violation only says that it was out of iterations or memory.
RunResult with_limits_recognised(RunResult run);

bool has_memory_ulimit() noexcept;
// The limit that has caused an exception of the simulator, if any.
std::optional<std::string> limit_behind(const std::exception& error);
// The limit that has ended a process with this status of `waitpid`, if any.
std::optional<std::string> limit_behind_status(int status);
// Whether that limit is probably the memory that all processes share.
bool is_oom_kill(int status) noexcept;

}  // namespace piccolo::sim
