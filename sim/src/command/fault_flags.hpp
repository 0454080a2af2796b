#pragma once

// The options that list faults.

#include "command/world_flags.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo::sim {

void add_fault_flags(args::Command& command, WorldFlags& flags, const FaultSet& otherwise);

// Throws UsageError for a list that cannot be read.
std::vector<ListedFault> listed_faults(const std::vector<std::string>& lines,
                                       const std::optional<std::string>& list);

// Applies --hosts-max, --faults-max and --targets, after the scenario has its kinds or its list.
// Throws UsageError.
void set_fault_aims(const WorldFlags& flags, Scenario& scenario);

}  // namespace piccolo::sim
