#pragma once

// What the replay of a repro file says about its bug.

#include <optional>
#include <string>
#include <vector>

#include "command/world_flags.hpp"
#include "results/report.hpp"
#include "search/shrink/nearby_search.hpp"

namespace piccolo::sim {

struct ReproVerdict {
  std::string result;                // "same run" and so on; empty if the file has no trace hash
  std::vector<std::string> changes;  // why the run differs: "`client.sh` has changed"
  std::uint64_t nearby_runs = 0;
  std::optional<std::uint64_t> failing_nearby = {};  // its number
  std::string text;                                  // whole lines
  int exit_code = 0;
};

// `run` is that of the file's seed, and has just ended. Without `search`, only that run counts.
// `as_test`: the exit code follows `expect`, and a pass must have tested something.
ReproVerdict judge_repro(const CampaignHead& head, const ChosenWorld& chosen, const RunResult& run,
                         const std::optional<NearbyOptions>& search, bool as_test);

}  // namespace piccolo::sim
