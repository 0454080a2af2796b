// The verdict of a seed can depend on further runs of it, which confirm what the first one
// suggests.

#include "run/lasting_outage.hpp"
#include "run/needed_faults.hpp"
#include "run/run_phases.hpp"

namespace piccolo::sim {
namespace {

// A copy of this process would continue with another scenario.
RunControl without_pauses(RunControl control) {
  control.on_pause = nullptr;
  control.pauses = {};
  return control;
}

RunControl unwatched(const RunControl& control) {
  return {nullptr, control.until, control.notes_moments};
}

// Searches that use checkpoints or end early only want the failure, so they need no run for a
// warning.
RunResult run_with_outages(const WorldDescription& world, const Scenario& scenario,
                           std::uint64_t seed, const RunControl& control) {
  const bool is_promised = promises_to_reconnect(scenario);
  const bool wants_warnings = control.until == RunEnd::shutdown && !control.on_pause;
  if (control.until < RunEnd::recovery || (!is_promised && !wants_warnings))
    return run_once(world, scenario, seed, control, nullptr);
  const auto run = [&](piccolo::detail::LastingOutage& outage, bool is_shown) {
    return run_once(world, scenario, seed, is_shown ? without_pauses(control) : unwatched(control),
                    &outage);
  };
  return with_outages_confirmed(
      run, is_promised && control.watcher != nullptr && control.watcher->listens());
}

}  // namespace

RunResult run_phases(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                     const RunControl& control) {
  if (!has_known_with_needs(scenario)) return run_with_outages(world, scenario, seed, control);
  const auto repeat = [&](const Scenario& other) {
    return run_with_outages(world, other, seed, unwatched(control));
  };
  return with_needs_confirmed(run_with_outages(world, scenario, seed, without_pauses(control)),
                              scenario, repeat);
}

}  // namespace piccolo::sim
