#pragma once

// Candidates with only some of the faults.

#include <cstddef>

#include "run/failure.hpp"
#include "search/shrink/failing_case.hpp"

namespace piccolo::sim {

// With the faults from index `begin` up to `end`; or, unless `inside`, with all others.
FailingCase with_faults(const FailingCase& from, std::size_t begin, std::size_t end, bool inside);
FailingCase without_faults(FailingCase from);
// The plan split into `count` parts: each part alone, then everything except each part.
FailingCases parts_of(const FailingCase& from, std::size_t count);
// With only the kinds of faults that most failures need, if these are few.
FailingCases with_likely_kinds(const FailingCase& from);
// Each of the first `count` faults that began next to the cause of the failure, if that is known.
FailingCases suspects_alone(const FailingCase& from, const Failure& failure, std::size_t count);

// Without all faults of `network`, and without each.
FailingCases with_faster_network(const FailingCase& from);

}  // namespace piccolo::sim
