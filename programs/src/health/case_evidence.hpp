#pragma once

// The evidence for a failed test case: its own output, its own requests, and the faults that hit
// them. A pass goes on after a case has failed, so what comes last in a run is about other cases.

#include <string>
#include <vector>

#include "health_facts.hpp"
#include "output/failed_cases.hpp"
#include "suite_passes.hpp"

namespace piccolo::programs {

piccolo::detail::RunFacts::CaseEvidence evidence_of_case(const World& world,
                                                         const HealthFacts& facts,
                                                         const FailedCase& failed,
                                                         const SuitePasses::Place& place);

// For each fault that has destroyed a recorded request or its reply, a line that names it.
std::vector<piccolo::detail::RunMarks::Loss> destroyed_messages(const World& world,
                                                                const HealthFacts& facts);

}  // namespace piccolo::programs
