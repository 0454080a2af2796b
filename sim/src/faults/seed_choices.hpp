#pragma once

// What a seed decides for a whole run, as a value. It depends on nothing that a world or a run
// decides. A scenario or a world can overrule some of it; run/choice_lines.hpp says what is left.

#include <cstdint>
#include <optional>
#include <vector>

#include "faults/fault_strength.hpp"
#include "faults/long_outage.hpp"
#include "faults/pacing.hpp"
#include "faults/themes.hpp"
#include "piccolo/core/ready_order.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"

namespace piccolo {

// A kind of fault that comes at random times.
struct RandomKind {
  FaultKind kind = FaultKind::refuse;
  Strength strength;
  std::optional<std::uint8_t> move_form = {};  // a `MoveForm`, for the family `moves`

  bool is_possible_in(const FaultScene& scene) const noexcept;
};

struct SeedChoices {
  // With `has_disks`, power losses tear pages even if `kinds` only implies that.
  SeedChoices(std::uint64_t seed, const FaultSet& kinds, const FaultProfile& profile,
              bool has_disks, const SystemTraits& traits);

  LinkOptions link;
  ReadyOrder order;
  detail::PreemptionDepths preemption;

  FaultSet enabled;
  const Theme* theme;
  std::vector<const Theme*> side_themes;
  std::vector<RandomKind> random_kinds;
  bool tears_pages = false;  // in power losses, and not by faults of the kind `torn_write`
  bool faults_wait;          // until the system works
  bool allows_damage;        // see run/damage_limit.hpp
  bool heals_subset;         // see run/core_liveness.hpp
  bool spares_callers;       // see victims.hpp
  LongOutage outage;
  std::optional<Pacing> pacing;        // if that is its theme
  std::optional<std::uint64_t> sweep;  // likewise: `SuiteSeed::number`

  // The random numbers of single faults, which depend on the world.
  Random random;
  Draws of_incidents;
  Magnitude tempo;  // see `guessed_tempo`
};

// Like the public function, which draws the choices from a seed. `profile` is that of the choices.
FaultPlan draw_fault_plan(const FaultScene& scene, const SeedChoices& choices,
                          const FaultProfile& profile);

}  // namespace piccolo
