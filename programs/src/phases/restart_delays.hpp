#pragma once

// When a program that has exited starts again; for `Executable::next_start`.

#include <functional>
#include <optional>

#include "health/program_states.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

using RestartDelay = std::function<std::optional<Duration>(int code)>;

// After a second. If it keeps failing, after up to an eighth of the time that it has to recover,
// because each start costs CPU time.
RestartDelay delays_of_node(const World& world, Duration recovery_timeout);
// The same, but a node that has finished or is held waits until something else restarts it.
RestartDelay delays_of_node(const World& world, Duration recovery_timeout,
                            const ProgramState& state);
// Soon, and then less often, until it has succeeded.
RestartDelay delays_until_success();
RestartDelay no_restart();

// The program of a node, which does nothing once it has finished. `version` is read at each start.
// Both arguments must outlive the result.
Program unless_finished(const Program& version, const ProgramState& state);
// In the setup, waits for `interval` before it starts, as a health check does.
Program after_interval(Program ready, Duration interval, const sim::Simulation& simulation);

}  // namespace piccolo::programs
