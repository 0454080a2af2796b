#pragma once

// Simpler cases to try: changes everything except single faults, the simplest case first.

#include "run/failure.hpp"
#include "search/shrink/failing_case.hpp"

namespace piccolo::sim {

// The world and the failing seed.
struct Origin {
  const WorldDescription& world;
  std::uint64_t seed;
};

// With lower values, or the default, for the parameter with this index.
FailingCases smaller_parameter(const Origin& origin, const FailingCase& from, std::size_t index);
// With shorter fault phases. `broke_at`: the time of the current violation.
FailingCases shorter(const FailingCase& from, Duration broke_at);
// With a fault phase that ends at the first whole second after `time`, if that is earlier.
FailingCases ending_after(const FailingCase& from, Duration time);
// The same after the cause of the failure and the faults next to it, if that is known.
FailingCases ending_after_cause(const FailingCase& from, const Failure& failure);
// With the first fault at the first occurrence of its step, from time 0, and the shortest fault
// phase that has all faults. Nothing if that fault waits for no step.
FailingCases earliest(const FailingCase& from);
// With all faults moved to earlier times, and the end as well.
FailingCases earlier(const FailingCase& from);
// If a power loss has lost data: a single one at the first acknowledgement, in the plainest world.
FailingCases lone_outages(const Origin& origin, const FailingCase& from, bool has_lost_data);
// With simple links, FIFO task order, Linux's default kernel settings, recovery of all hosts and no
// `buggify` probes: first all of these together, then one at a time.
FailingCases plainer(const Origin& origin, const FailingCase& from);

}  // namespace piccolo::sim
