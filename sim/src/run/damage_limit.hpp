#pragma once

#include "faults/seed_choices.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// A world that has a kind with lasting damage among its default faults claims to survive it on a
// minority of the hosts. Removes the random faults of such kinds that exceed this, unless the
// scenario aims or limits them itself.
void limit_damage(FaultPlan& plan, const FaultScene& scene, const WorldDescription& world,
                  const Scenario& scenario, const SeedChoices& choices);

// Whether that removes all faults of the kind, as it does in most seeds of the default faults.
bool is_spared_damage(FaultKind kind, const WorldDescription& world, const Scenario& scenario,
                      const SeedChoices& choices);

}  // namespace piccolo::sim
