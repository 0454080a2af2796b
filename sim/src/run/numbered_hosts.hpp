#pragma once

// Fits a scenario that is written for the hosts `n1` to `nN` (`Scenario::hosts`) to any world.

#include <expected>
#include <string>
#include <vector>

#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

// Rewrites faults and links with the names of `scene`, and sets `hosts` to 0. `nK` is the K-th host
// of the nodes, counted round and round; if that gives no valid fault or link, the hosts of clients
// count, too. Returns a warning for each that had to be left out, or what is wrong with a line.
std::expected<std::vector<std::string>, std::string> fit_numbered_hosts(Scenario& scenario,
                                                                        const FaultScene& scene);

}  // namespace piccolo::sim
