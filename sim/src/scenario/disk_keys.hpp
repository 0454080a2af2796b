#pragma once

// `[disk]`

#include <span>

#include "piccolo/sim/scenario.hpp"
#include "scenario/keys.hpp"

namespace piccolo::sim {

std::span<const Key<DiskOptions>> disk_keys();

void read_disk(const TomlValue& section, Scenario& scenario, Reading& reading);

}  // namespace piccolo::sim
