#pragma once

// The commands of a scenario: the files that they name, and how they differ from a repro file's.

#include <string>

#include "piccolo/sim/scenario_file.hpp"

namespace piccolo::programs {

// A line that begins with "warning:" for the nodes and for the clients, unless they are `recorded`.
std::string program_changes(const sim::Scenario& scenario, const sim::Programs& recorded);
// Such a line if a repro file runs its own commands, and the piccolo.toml beside its programs has
// others, which may be the fix.
std::string unused_program_file(const sim::Scenario& scenario, const sim::WorldDescription& world);

}  // namespace piccolo::programs
