#pragma once

// Runs one seed of a campaign. Some seeds run twice, to check that both runs are equal; of these,
// some run a third time in a new process.

#include <optional>
#include <string>

#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/run_world.hpp"
#include "workers/worker_record.hpp"

namespace piccolo::sim {

// Both only depend on the seed, the range and the options, so all shards check the same seeds.
bool is_checked(std::uint64_t seed, const CampaignOptions& options) noexcept;
bool is_checked_elsewhere(std::uint64_t seed, const CampaignOptions& options) noexcept;

// The first difference between two results of the same seed, in one line; nothing if they are
// equal.
std::optional<std::string> first_difference(const RunResult& one, const RunResult& other);

// A difference violates `deterministic`, and replaces any other violation. A failing seed also gets
// its control runs (control_runs.hpp).
RunResult checked_run(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                      const CampaignOptions& options, RunWatch& watch);

}  // namespace piccolo::sim
