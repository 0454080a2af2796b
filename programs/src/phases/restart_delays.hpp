#pragma once

// When a program that has exited starts again; for `Executable::next_start`.

#include <functional>
#include <optional>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::programs {

using RestartDelay = std::function<std::optional<Duration>(int code)>;

// After a second. If it keeps failing, after up to an eighth of the time that it has to recover,
// because each start costs CPU time.
RestartDelay delays_of_node(const World& world, Duration recovery_timeout);
// Soon, and then less often, until it has succeeded.
RestartDelay delays_until_success();

}  // namespace piccolo::programs
