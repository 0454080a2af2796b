#pragma once

// The faults of one run: chosen by the seed before the run, or listed by the user. Faults can
// overlap, but must not contradict each other.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/fault.hpp"
#include "piccolo/sim/fault_profile.hpp"
#include "piccolo/sim/fault_set.hpp"

namespace piccolo {

using FaultPlan = std::vector<Fault>;

// Chooses random faults, sorted by time. All of them start and end within the scene's duration. The
// seed selects a theme (docs/reference/random-faults.md), unless the profile is `steady` or a
// `swarm`. Within a theme, the faults of one kind do not depend on the other enabled kinds or their
// profiles, unless the profile limits hosts or the total number. Upgradable nodes get upgrades
// whenever `kinds` is not empty. With both `power_loss` and `torn_write`, pages are torn by power
// losses, unless `torn_write` has a profile of its own.
FaultPlan draw_fault_plan(const FaultScene& scene, const FaultSet& kinds, std::uint64_t seed,
                          const FaultProfile& profile = FaultProfile());

// A line and its place, for messages: "faults.txt:3", "--fault 2".
struct ListedFault {
  std::string place;
  std::string line;

  // Ignores the place.
  bool operator==(const ListedFault& other) const { return line == other.line; }
};

// Sorted by time. The error is one line that begins with the place.
std::expected<FaultPlan, std::string> parse_fault_plan(std::span<const ListedFault> lines,
                                                       const FaultScene& scene);

// Whether the two faults cannot be active at the same time, but overlap.
bool contradict(const Fault& earlier, const Fault& later, const FaultScene& scene);
// Explains the contradiction: "`pause n1 for 4s` is already active from 2s to 6s". Empty if there
// is none.
std::string contradiction(const Fault& earlier, const Fault& later, const FaultScene& scene);

}  // namespace piccolo

#if __has_include("piccolo/compat/fault_plan.hpp")
#include "piccolo/compat/fault_plan.hpp"
#endif
