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

// For a power loss: the same, undoing fewer changes of files. Empty for other faults.
std::vector<Fault> smaller_losses(const Fault& fault);

// A fault that waits for a rare probe, at each of these probes.
std::vector<Fault> at_named_probes(const Fault& fault, const std::vector<std::string>& probes);

}  // namespace piccolo::sim
