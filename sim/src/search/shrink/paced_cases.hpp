#pragma once

// Smaller cases for faults that wait for numbered requests of a test suite. A fault changes the
// numbers of all later requests, because a failed case leaves some out and a retry adds some. So
// earlier faults can only be dropped if the remaining ones are numbered again.

#include "piccolo/sim/detail/failure.hpp"
#include "search/shrink/failing_case.hpp"

namespace piccolo::sim {

// With only the faults of the failed test case, or else of the failed pass, moved to where that
// comes in the first pass. The most likely first.
FailingCases with_faults_of_failed_part(const FailingCase& from,
                                        const piccolo::detail::Failure& failure);

}  // namespace piccolo::sim
