#pragma once

// The runs that cannot be shrunk.

#include <cstdint>
#include <optional>
#include <string>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// One line with the cause and the fix, or nothing. `from` is set if the run is of a repro file.
std::optional<std::string> why_not_shrinkable(const RunResult& original, std::uint64_t seed,
                                              const std::optional<Repro>& from);

}  // namespace piccolo::sim
