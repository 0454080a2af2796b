#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "piccolo/sim/campaign.hpp"
#include "workers/run_request.hpp"

namespace piccolo::sim {

// What only commands ask for.
struct CampaignExtras {
  // So many groups have their first failure repeated, for the path of its value. If the campaign
  // checks determinism, that is the check of this failure.
  std::size_t explained_groups = 0;
  bool checks_one_seed_at_first = false;  // instead of ten
  // If set, it chooses the seeds to run, again and again, until it returns none. If its first call
  // does so, the whole range runs.
  std::function<std::vector<std::uint64_t>(const RunTotals& so_far)> next_seeds = nullptr;
};

// It only depends on its arguments, so all shards check the same seeds. `can_keep_state` says that
// the world can keep state between the runs of a process.
DeterminismCheck check_of(std::uint64_t seed, const CampaignOptions& options,
                          const CampaignExtras& extras = {}, bool can_keep_state = true) noexcept;

// `run_campaign` for callers that read `CampaignResult::unfinished`: such seeds are no exception.
CampaignResult run_seeds(const WorldDescription& world, const Scenario& scenario,
                         const CampaignOptions& options, const CampaignExtras& extras = {});

}  // namespace piccolo::sim
