#pragma once

// Tests the user's test, after its campaign has passed.

#include <cstdint>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::programs {

// As `sim::settled`, but the theme of the seed does not change the duration.
sim::Scenario with_usual_sizes(const sim::WorldDescription& world, sim::Scenario scenario,
                               std::uint64_t seed);

// One seed of the campaign, counted from its first.
sim::CampaignResult run_without_faults(const sim::WorldDescription& world, sim::Scenario scenario,
                                       const sim::CampaignOptions& campaign, std::uint64_t index);

// Random faults may begin early in every seed, and excuse a `must_succeed` client or a node that is
// simply broken. So this runs one seed without them, which must pass. It also clears a client
// that has only failed in the campaign, because it works until a fault hits it.
void run_tests_undisturbed(const sim::WorldDescription& world, const sim::Scenario& scenario,
                           const sim::CampaignOptions& campaign, sim::RunTotals& totals);

// A check about stored data must fail when that data is destroyed.
// `control` is the world of the campaign, with a `DataLoss`. Runs up to three seeds
// without faults. Marks the checks of `totals` that fail there, and warns of those that pass.
// Returns false if there is no such check.
bool run_control(const sim::WorldDescription& control, sim::Scenario scenario,
                 const sim::CampaignOptions& campaign, sim::RunTotals& totals);

// For a test without such a check: adds a note if nothing fails when all nodes lose their data.
void note_unnoticed_loss(const sim::WorldDescription& world, const sim::Scenario& scenario,
                         const sim::CampaignOptions& campaign, sim::RunTotals& totals);

}  // namespace piccolo::programs
