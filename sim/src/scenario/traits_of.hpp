#pragma once

#include "faults/system_traits.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

SystemTraits traits_of(const Scenario& scenario);

}  // namespace piccolo::sim
