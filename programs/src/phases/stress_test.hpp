#pragma once

// The world of `piccolo stress`: one test on one host, under many schedules and no other faults.

#include <string>

#include "health/program_states.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

bool is_stress_test(const sim::Scenario& scenario) noexcept;

// Adds the only node of the scenario, which starts `test`. Refuses other programs and faults.
void add_stress_test(sim::Simulation& simulation, posix::Executable test,
                     const ProgramStates& states);

// After a campaign in which all seeds have failed: says so if more schedules fail, too.
std::string explain_broken_test(const sim::WorldDescription& world, const sim::Scenario& scenario,
                                const sim::CampaignOptions& campaign);

}  // namespace piccolo::programs
