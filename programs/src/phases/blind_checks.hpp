#pragma once

// Finds the checks with a `CheckRow::Control` whose values do not depend on the workload, and the
// `must_succeed` clients whose exit code does not depend on their servers.

#include "control_kinds.hpp"
#include "piccolo/sim/campaign.hpp"

namespace piccolo::programs {

// Adds a warning to `totals` for each. All share their control runs.
void find_blind_checks(const ControlWorlds& worlds, const sim::Scenario& scenario,
                       const sim::CampaignOptions& campaign, sim::RunTotals& totals);

}  // namespace piccolo::programs
