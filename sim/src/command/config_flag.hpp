#pragma once

// `--config FILE`, for worlds that have `WorldDescription::read_config`.

#include <span>

#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

struct ChosenWorld;
struct WorldFlags;

// False if no world reads a configuration, or if one has a parameter with the name of the option.
bool has_config_flag(std::span<const WorldDescription> worlds);

// Reads the file into the scenario, and rejects the parameters that a configuration replaces.
// Throws UsageError.
void apply_config_flag(const WorldFlags& flags, ChosenWorld& chosen);

}  // namespace piccolo::sim
