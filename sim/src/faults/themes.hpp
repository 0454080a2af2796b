#pragma once

// Most seeds concentrate on one family of bugs. With all kinds of faults at once, a system would
// spend its run waiting for timeouts, and one fault would hide the effect of another.

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "faults/incidents.hpp"
#include "faults/system_traits.hpp"
#include "piccolo/sim/fault_profile.hpp"
#include "piccolo/sim/fault_set.hpp"

namespace piccolo {

struct Theme {
  enum class Target : std::uint8_t { anything, network, peers, untrusted_node };
  // A brief one has only the kind in `needs`.
  enum class Phase : std::uint8_t { usual, brief, of_long_outage, of_passes, of_sweep };

  bool follows_suite() const noexcept {
    return phase == Phase::of_passes || phase == Phase::of_sweep;
  }
  bool can_affect(const SystemTraits& traits) const noexcept {
    if (target == Target::peers) return traits.has_network && traits.has_several_nodes;
    if (target == Target::network) return traits.has_network;
    return target == Target::anything || traits.has_untrusted_node;
  }

  std::string_view name;
  std::uint32_t percent = 0;  // of the seeds; 0: only an option selects it
  // Unless one of these is enabled, the seed has the theme `everything`.
  std::span<const FaultKind> needs = {};
  // Its aimed faults. Can be null.
  void (Incidents::*incidents)() = nullptr;
  // The kinds that come at random times. Each seed uses one in `background_one_in` of them.
  std::span<const FaultKind> background = {};
  std::uint32_t background_one_in = 1;
  Target target = Target::anything;  // without it, the seed has another theme
  Phase phase = Phase::usual;
  // Faults can wait until the system works, and follow their steps as slowly as it responds.
  bool adapts = true;
  bool tears_pages = true;       // in some power losses, and not by faults of their own
  bool varies_strength = false;  // each seed has some of the kinds, at its own rates and lengths
};

struct SeedChoices;

// Depends on nothing that a run or a world decides, so the theme of a crashed run is known, too.
// Any range of seeds has the themes in about their proportions.
const Theme& theme_of(std::uint64_t seed, const FaultSet& kinds, const FaultProfile& profile,
                      const SystemTraits& traits = {});

// The themes whose aimed faults a seed has beside those of `theme`. They give a single node more
// tries at little cost. Replicas get none: their bugs need a system that works between faults.
std::vector<const Theme*> side_themes_of(const Theme& theme, const FaultSet& kinds,
                                         const FaultProfile& profile, const SystemTraits& traits);

// The time from which faults can begin, even if the system does not work yet.
Duration longest_wait_for_work(const Theme& theme, const FaultScene& scene) noexcept;

// False if the user has aimed or timed the kind.
bool is_left_to_incidents(FaultKind kind, const FaultProfile& profile);

// Adds those of the theme's aimed faults that are enabled, and whose kind the user has not aimed or
// timed.
void add_incidents(const SeedChoices& choices, const FaultScene& scene, const FaultProfile& profile,
                   std::vector<Fault>& faults);

}  // namespace piccolo
