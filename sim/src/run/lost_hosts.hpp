#pragma once

// `may_lose` of piccolo.toml: the hosts of existing programs that stay down during the recovery.
// core_liveness.hpp keeps them down.

#include <string>
#include <vector>

#include "run/simulation_impl.hpp"

namespace piccolo::sim {

// Half of the seeds lose hosts, all of one section. Sections can be each other's replacements.
std::vector<BrokenHost> draw_lost_hosts(const Simulation::Impl& simulation);
// For those that a scenario lists. Empty if they may all stay down.
std::string complaint_about_losses(const std::vector<BrokenHost>& lost,
                                   const Simulation::Impl& simulation);
void warn_if_no_host_can_be_lost(Simulation::Impl& simulation);
// Tells the judges of the run and its report, and ends the clients on the host.
void record_loss(const BrokenHost& lost, const std::string& line, Simulation::Impl& simulation);

}  // namespace piccolo::sim
