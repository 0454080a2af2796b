#pragma once

// The `@` checks and Antithesis assertions of docs/guide/checks.md, for executables in a C++ world:
//
//   sim.add_node(sim.add_host("db"), "db", posix::executable(server));
//   sim.add_client("writer", programs::checked(sim, writer));
//   programs::add_final(sim, reader);
//
// The `@` lines of clients and helpers count in every program that links `piccolo::programs`. But
// until a world calls one of these functions in `build`, a check that is malformed or tests nothing
// is only a warning.

#include <chrono>

#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

// Like `posix::executable`, but the program writes each line at once, and gets $PICCOLO_CHECKS and
// the variables of Antithesis. Its `@` lines count. If it is a node, an `@` line that is not a
// well-formed check only causes a warning. It uses `Simulation::world`, so set the options before.
Program checked(sim::Simulation& simulation, posix::Executable program);

// Adds the helper `final`, which prints `@has`, on a host of that name. It starts when the faults
// end, and again after each error or while its values of `@same` differ. The run fails `final
// succeeds` unless it exits with 0 `within` this time. Call it at most once, after adding all
// clients.
ProcessId add_final(sim::Simulation& simulation, posix::Executable program,
                    Duration within = std::chrono::minutes(1));

}  // namespace piccolo::programs
