#pragma once

// The commands of a scenario: the files that they name, and how they differ from a repro file's.

#include <string>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {

// A line that begins with "warning:" for the nodes and for the clients, unless they are `recorded`.
std::string program_changes(const sim::Scenario& scenario, const sim::Programs& recorded);

}  // namespace piccolo::programs
