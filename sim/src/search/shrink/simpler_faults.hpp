#pragma once

// Simpler faults to try instead of a given one, the simplest first.

#include <vector>

#include "piccolo/sim/fault.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// Each affects less, is shorter, or has rounder numbers, so repeated use ends at some point.
std::vector<Fault> simpler_than(const Fault& fault, const FaultScene& scene);

// For a fault that refuses all connects: single refused connects. Empty for other faults.
std::vector<Fault> single_refusals(const Fault& fault, const FaultScene& scene);

// For a power loss: the same with no loss, with a loss that does not depend on the seed, or only in
// one of these files (`RunResult::lost_files`). Empty for other faults.
std::vector<Fault> smaller_losses(const Fault& fault, const std::vector<std::string>& files);

// For a fault that begins at a time: the same at the steps that came just before it
// (`RunResult::fault_moments`), which a change of the program moves along with the bug.
std::vector<Fault> at_events(const Fault& fault, const FaultScene& scene,
                             const std::vector<std::string>& moments);

// A fault that waits for a rare probe, at each of these probes.
std::vector<Fault> at_named_probes(const Fault& fault, const std::vector<std::string>& probes);

}  // namespace piccolo::sim
