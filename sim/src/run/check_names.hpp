#pragma once

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::sim {

// Calls `publish_check_name` for each name in the result. Each process must do that before it
// reports the run. Only unchanged programs have secrets.
inline void publish_check_names(const Scenario& scenario, const RunResult& run) {
  if (scenario.programs.nodes.empty()) return;
  if (scenario.repro) publish_check_name(scenario.repro->invariant);
  if (run.violation) publish_check_name(run.violation->invariant);
  for (const RunTotals::Check& each : run.totals.checks) publish_check_name(each.name);
  for (const NamedCount& each : run.totals.sometimes) publish_check_name(each.name);
}

}  // namespace piccolo::sim
