#pragma once

#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

// `run_campaign` for callers that read `CampaignResult::unfinished`: such seeds are no exception.
CampaignResult run_seeds(const WorldDescription& world, const Scenario& scenario,
                         const CampaignOptions& options);

}  // namespace piccolo::sim
