#pragma once

// Stops programs at the end of a run, and fails the run if they take too long.

#include <functional>

#include "run/simulation_impl.hpp"

namespace piccolo::sim {

using RunUntil = std::function<bool(TimePoint)>;  // like `World::run_until`

// Stops `simulation.awaited`, and waits for them. Returns true if nothing has failed.
bool stop_awaited(Simulation::Impl& simulation, const RunUntil& run_until);

}  // namespace piccolo::sim
