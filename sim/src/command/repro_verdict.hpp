#pragma once

// What the replay of a repro file says about its bug.

#include <optional>
#include <string>
#include <vector>

#include "command/world_flags.hpp"
#include "results/report.hpp"
#include "search/shrink/nearby_search.hpp"

namespace piccolo::sim {

// `run` is that of the file's seed, and has just ended. Without `search`, only that run counts.
// `as_test`: the exit code follows `expect`, and a pass must have tested something.
ReproVerdict judge_repro(const CampaignHead& head, const ChosenWorld& chosen, const RunResult& run,
                         const std::optional<NearbyOptions>& search, bool as_test);

}  // namespace piccolo::sim
