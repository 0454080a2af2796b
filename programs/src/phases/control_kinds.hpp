#pragma once

// The ways in which a control run differs from a run of the campaign. None has random faults.

#include <cstdint>
#include <functional>

#include "checks/checks.hpp"
#include "health/processes.hpp"
#include "piccolo/sim/world_description.hpp"
#include "recovery.hpp"

namespace piccolo::programs {

enum class ControlKind : std::uint8_t {
  data_loss,    // see `DataLoss`
  workload,     // an ordinary run, with `UnseenValues`
  no_workload,  // no client gets to run
  outage,       // all hosts refuse connections while the clients run
};

// The world of the campaign, with `add_control`.
using ControlWorlds = std::function<sim::WorldDescription(ControlKind)>;

// The references must outlive the run.
void add_control(ControlKind kind, sim::Simulation& simulation, const RunProcesses& processes,
                 const Checks& checks, Recovery& recovery);

}  // namespace piccolo::programs
