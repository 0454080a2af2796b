#pragma once

// Finds the checks with a `CheckRow::Control` whose values do not depend on the workload.

#include "control_kinds.hpp"
#include "piccolo/sim/campaign.hpp"

namespace piccolo::programs {

// Adds a warning to `totals` for each. A check whose values differ between the seeds of the
// campaign needs no extra run, and the others share theirs.
void find_blind_checks(const ControlWorlds& worlds, const sim::Scenario& scenario,
                       const sim::CampaignOptions& campaign, sim::RunTotals& totals);

}  // namespace piccolo::programs
