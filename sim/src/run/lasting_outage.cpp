#include "run/lasting_outage.hpp"

#include <algorithm>

namespace piccolo::sim {

bool promises_to_reconnect(const Scenario& scenario) {
  return std::ranges::any_of(scenario.programs.clients, &ProgramSection::reconnects);
}

RunResult with_outages_confirmed(const OutageRun& run, bool shows_last) {
  using piccolo::detail::LastingOutage;
  LastingOutage outage;
  RunResult result = run(outage, !shows_last);
  if (outage.suspicion && !result.violation) {
    outage.stage = LastingOutage::Stage::pause;
    run(outage, false);
  }
  const bool fails = outage.is_confirmed && outage.suspicion && outage.suspicion->is_promised;
  LastingOutage last = fails ? outage : LastingOutage();
  if (fails) last.stage = LastingOutage::Stage::confirmed;
  if (fails || shows_last) result = run(last, shows_last);
  if (outage.is_confirmed && outage.suspicion && !fails)
    result.totals.warnings.push_back(outage.suspicion->warning);
  return result;
}

}  // namespace piccolo::sim
