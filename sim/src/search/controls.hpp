#pragma once

// Tests the checks of a world after its campaign has passed. It repeats some seeds as control runs
// (run/control_run.hpp), and warns if they pass too. Nothing else of these runs reaches the totals,
// the output or a test framework, and the warnings change no exit code.
//
// A control run may well crash, so there are none unless the campaign has worker processes.

#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

// The name of the option that replays a control run. A parameter of the world can have the first.
inline constexpr std::string_view control_option = "--control";
inline constexpr std::string_view other_control_option = "--control-run";

// "--control data-loss"
std::string flags_of_control(const WorldDescription& world, Scenario::Control control);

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

}  // namespace piccolo::sim
