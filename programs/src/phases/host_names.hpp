#pragma once

// How hosts are reached: the names of groups, `aliases` and `address`.

#include <string>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// If the section has an `address`.
void fix_address(World& world, HostId host, const sim::ProgramSection& section);
// Call it when all hosts exist. The name of a section with a `count` leads to all its hosts, and an
// alias to those of all sections that have it.
void add_names(World& world, const sim::Programs& programs);
bool is_alias(const sim::Programs& programs, const std::string& name);

}  // namespace piccolo::programs
