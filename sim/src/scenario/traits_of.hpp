#pragma once

#include "faults/system_traits.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

SystemTraits traits_of(const Scenario& scenario);
// Whether some of its seeds have the theme `sweep`.
bool is_swept(const Scenario& scenario);

// The enabled kinds of faults that no node can get, because all nodes are `trusted`.
FaultSet faults_ruled_out(const Scenario& scenario);

}  // namespace piccolo::sim
