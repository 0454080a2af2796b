#pragma once

// Tests the checks of a world after its campaign has passed. It repeats some seeds as control runs
// (run/control_run.hpp), and warns if they pass too. Nothing else of these runs reaches the totals,
// the output or a test framework, and the warnings change no exit code.
//
// A control run may well crash, so there are none unless the campaign has worker processes.

#include <cstdint>
#include <string_view>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

struct DataLossControl {
  std::uint64_t runs_max = 0;     // at most ten
  std::string_view if_stateless;  // what to do if the nodes keep no data
  bool is_note = false;           // and no warning
};

// Lets all nodes lose their data in the first seeds, until a run fails. Marks the check that has
// noticed the loss, or warns if every run passes. Does nothing after fewer than ten seeds.
void test_data_loss(const WorldDescription& world, const Scenario& scenario,
                    const CampaignOptions& campaign, const DataLossControl& how, RunTotals& totals);

// If the world has `eventually` conditions, kills all nodes for good, and warns if that run passes.
void test_liveness(const WorldDescription& world, const Scenario& scenario,
                   const CampaignOptions& campaign, RunTotals& totals);

// Random faults can begin early in every seed, and then excuse a node that always exits by itself.
// So if they have excused an exit, this runs one seed without them, and warns of its exits. As in
// `piccolo run`, the campaign is not tested if such an exit fails that seed.
void test_exits(const WorldDescription& world, const Scenario& scenario,
                const CampaignOptions& campaign, RunTotals& totals);

}  // namespace piccolo::sim
