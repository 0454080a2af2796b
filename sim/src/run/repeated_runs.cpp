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

// The watcher of the seed only learns that a further run makes progress. A long one would otherwise
// count as hung.
class RepetitionWatch final : public RunObserver {
 public:
  explicit RepetitionWatch(const RunControl& control) noexcept : control_(control) {}

  RunControl control() noexcept { return {this, control_.until, control_.notes_moments}; }

  bool listens() const noexcept override { return false; }
  LogLevel level() const noexcept override { return LogLevel::off; }
  void follow(World& world) override { follow_repetition(world); }
  void follow_repetition(World& world) override {
    if (control_.watcher != nullptr) control_.watcher->follow_repetition(world);
  }

 private:
  const RunControl& control_;
};

// Searches that use checkpoints or end early only want the failure, so they need no run for a
// warning.
RunResult run_with_outages(const WorldDescription& world, const Scenario& scenario,
                           std::uint64_t seed, const RunControl& control) {
  const bool is_promised = promises_to_reconnect(scenario);
  const bool wants_warnings = control.until == RunEnd::shutdown && !control.on_pause;
  if (control.until < RunEnd::recovery || (!is_promised && !wants_warnings))
    return run_once(world, scenario, seed, control, nullptr);
  RepetitionWatch watch(control);
  const auto run = [&](piccolo::detail::LastingOutage& outage, bool is_shown) {
    return run_once(world, scenario, seed, is_shown ? without_pauses(control) : watch.control(),
                    &outage);
  };
  return with_outages_confirmed(
      run, is_promised && control.watcher != nullptr && control.watcher->listens());
}

}  // namespace

RunResult run_phases(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                     const RunControl& control) {
  if (!has_known_with_needs(scenario)) return run_with_outages(world, scenario, seed, control);
  RepetitionWatch watch(control);
  const auto repeat = [&](const Scenario& other) {
    return run_with_outages(world, other, seed, watch.control());
  };
  return with_needs_confirmed(run_with_outages(world, scenario, seed, without_pauses(control)),
                              scenario, repeat);
}

}  // namespace piccolo::sim
