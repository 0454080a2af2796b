#pragma once

// Candidates with fewer preemptions.

#include <string>
#include <vector>

#include "search/shrink/failing_case.hpp"

namespace piccolo::sim {

// With these preemptions in place of random ones.
FailingCase with_listed_preemptions(FailingCase from, const std::vector<std::string>& lines);

// A repro file has no random preemptions unless it states their number.
void limit_random_preemptions(Scenario& scenario, bool was_preempted);

// With only the preemptions at one point, or at half of the points. A race needs few points, and
// many passes of them can show it, so this also works where each preemption changes all that
// follows.
FailingCases with_fewer_points(const FailingCase& from);

// Without preemptions, and with the other faults earlier by their time. That fails too if they
// have only delayed a program, so that a fault met it at the right moment.
FailingCases with_faults_ahead(const FailingCase& from);

}  // namespace piccolo::sim
