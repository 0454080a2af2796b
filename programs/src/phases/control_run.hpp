#pragma once

// Tests the user's test: a check about stored data must fail when that data is destroyed.

#include "piccolo/sim/campaign.hpp"

namespace piccolo::programs {

// `control` is the world of a campaign that has passed, with a `DataLoss`. Runs up to three seeds
// without faults. Marks the checks of `totals` that fail there, and warns of those that pass.
void run_control(const sim::WorldDescription& control, sim::Scenario scenario,
                 const sim::CampaignOptions& campaign, sim::RunTotals& totals);

}  // namespace piccolo::programs
