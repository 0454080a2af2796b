#pragma once

// Most seeds concentrate on one family of bugs. With all kinds of faults at once, a system would
// spend its run waiting for timeouts, and one fault would hide the effect of another.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "faults/incidents.hpp"
#include "piccolo/sim/fault_profile.hpp"
#include "piccolo/sim/fault_set.hpp"

namespace piccolo {

struct Theme {
  std::string_view name;
  std::uint32_t percent = 0;  // of the seeds; 0: only an option selects it
  // Unless one of these is enabled, the seed has the theme `everything`.
  std::span<const FaultKind> needs = {};
  // Its aimed faults. Can be null.
  void (Incidents::*incidents)() = nullptr;
  // The kinds that come at random times. Each seed uses one in `background_one_in` of them.
  std::span<const FaultKind> background = {};
  std::uint32_t background_one_in = 1;
};

// Depends on nothing that a run or a world decides, so the theme of a crashed run is known, too.
// Any range of seeds has the themes in about their proportions.
const Theme& theme_of(std::uint64_t seed, const FaultSet& kinds, const FaultProfile& profile);

// Whether this seed has faults of an enabled kind at its rate. `random` is that of the plan.
bool comes_at_random_times(FaultKind kind, const Theme& theme, const FaultSet& kinds,
                           const FaultProfile& profile, const Random& random);

// Whether this seed recreates hosts although the user has not named that kind: half of the seeds
// whose theme has crashes do.
bool adds_recreations(const Theme& theme, const FaultScene& scene, const FaultSet& kinds,
                      const Random& random);

// Adds those of the theme's aimed faults that are enabled, and whose kind the user has not aimed or
// timed.
void add_incidents(const Theme& theme, const FaultScene& scene, const FaultSet& kinds,
                   const FaultProfile& profile, const Random& random, std::vector<Fault>& faults);

}  // namespace piccolo
