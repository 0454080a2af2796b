#pragma once

// `[repro]`: the failure that the scenario reproduces, and the expected result.

#include <span>

#include "piccolo/sim/scenario.hpp"
#include "scenario/keys.hpp"

namespace piccolo::sim {

std::span<const Key<Repro>> repro_keys();

void read_repro(const TomlValue& section, Scenario& scenario, Reading& reading);

}  // namespace piccolo::sim
