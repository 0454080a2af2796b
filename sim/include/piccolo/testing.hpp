#pragma once

// Everything that you need to test nodes in the simulator, and all of <piccolo/piccolo.hpp>. Link
// piccolo::sim.
//
// * Worlds and their invariants: `sim::Simulation` and `sim::WorldDescription`.
// * Running them: `sim::run` for a command line, and `sim::check` in a test.
// * Histories: `sim::History`, `sim::check_linearizable` and the models for it.
//
// To drive single seeds from your own code, also include <piccolo/sim/run_world.hpp>. Few programs
// need it, and it is slow to compile.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/piccolo.hpp"
#include "piccolo/sim/check.hpp"
#include "piccolo/sim/history.hpp"
#include "piccolo/sim/linearizability.hpp"
#include "piccolo/sim/models.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/transactions.hpp"

namespace piccolo::sim {

// What a node has published with `Probes::publish`, as `World::state_of` returns it. Read a value
// with `text(name)` or `number(name)`, and all of them with `to_string()`.
using PublishedState = piccolo::detail::PublishedState;

}  // namespace piccolo::sim
