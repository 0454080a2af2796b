#pragma once

// A campaign of existing programs has few seeds, and may end before a theme has tried each kind of
// fault. So every third of its first seeds is a short run with one kind, or has a long outage.

#include <cstdint>

#include "faults/themes.hpp"

namespace piccolo {

// Null for the other seeds. Leaves out the kinds that are disabled, or cannot affect the system.
const Theme* theme_of_first_round(std::uint64_t seed, const FaultSet& kinds,
                                  const SystemTraits& traits);

}  // namespace piccolo
