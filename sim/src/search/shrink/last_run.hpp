#pragma once

// The one run that follows a shrink. It explains the failure, and tells the repro file what a
// replay will do and read.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/os/tree_index.hpp"
#include "piccolo/sim/detail/shrink.hpp"

namespace piccolo::sim {

// `shrink` without that run: the violation is not explained yet.
std::expected<ShrinkResult, std::string> reduce(const WorldDescription& world,
                                                const Scenario& scenario, std::uint64_t seed,
                                                const ShrinkOptions& options);

struct EvidencePlace {
  std::string directory;  // a new one
  std::string replay;     // the command, for the page
};

struct LastRun {
  os::TreeIndex read = {};  // what the run has read of the current tree
  // A line for each part of the evidence that is missing or incomplete.
  std::vector<std::string> remarks = {};
};

// Runs the shrunk scenario as a replay will. Sets its violation, with the path of its value, and
// adds to its `repro` the trace hash, the version and the failed check. `fork` is as in
// `CampaignOptions`. Throws UsageError if it cannot write.
LastRun record_last_run(const WorldDescription& world, ShrinkResult& shrunk, bool fork,
                        const std::optional<EvidencePlace>& place);

}  // namespace piccolo::sim
