#pragma once

// Groups of failures and causes do not match one to one. `--out` shrinks one seed of each cause,
// and must not let one cause hide another.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/detail/shrink.hpp"

namespace piccolo::sim {

// Patterns for `Scenario::known` that match the other groups in which the same condition was not
// met. Otherwise shrinking could turn the failure of `group` into one of theirs.
std::vector<std::string> patterns_of_rivals(const FailureGroup& group,
                                            std::span<const FailureGroup> groups);

// `scenario` without the kinds of faults that `shrunk` needs. Nothing if no campaign is left.
std::optional<Scenario> without_cause(const WorldDescription& world, Scenario scenario,
                                      const Scenario& shrunk);

// An example of the group that also fails with `rest`, in the same way.
std::optional<std::uint64_t> seed_of_other_cause(const WorldDescription& world,
                                                 const Scenario& rest, const FailureGroup& group,
                                                 const ShrinkOptions& options);

}  // namespace piccolo::sim
