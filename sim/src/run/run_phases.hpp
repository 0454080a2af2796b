#pragma once

// One run, through its phases.

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "piccolo/sim/run_observer.hpp"
#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/lasting_outage.hpp"

namespace piccolo::sim {

// How far a run goes, unless it fails. Random faults depend on what it has done so far.
enum class RunEnd : std::uint8_t {
  first_draft,  // of its faults; it stops before the first one
  final_plan,   // after it has measured a failover or ended its sweep, if its theme does that
  recovery,
  shutdown,
};

// A run that stands just before a moment.
class PausedRun {
 public:
  virtual Duration moment() const = 0;
  virtual std::uint64_t events() const = 0;
  // Whether a run of the same seed in that scenario would be in exactly this state now.
  virtual bool shares_past_with(const Scenario& other) const = 0;
  // Makes it the run of such a scenario, which pauses before these moments.
  virtual void continue_as(const Scenario& other, std::span<const Duration> pauses) = 0;

 protected:
  ~PausedRun() = default;
};

struct RunControl {
  RunObserver* watcher = nullptr;
  RunEnd until = RunEnd::shutdown;
  bool notes_moments = false;                // for `RunResult::fault_moments`
  std::vector<std::string>* plan = nullptr;  // gets the lines of the faults, without preemptions
  // It is called before each of these moments, which are sorted, unless programs may have used the
  // real machine. It may fork. If it returns false, the run ends, and its result means nothing.
  std::function<bool(PausedRun&)> on_pause = nullptr;
  std::span<const Duration> pauses = {};
  bool only_counts_cases = false;  // as in `RunFacts`
};

// Goes through the phases once. `outage` is for `RunFacts`, and can be null.
RunResult run_once(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                   const RunControl& control, piccolo::detail::LastingOutage* outage);
// As `run_world`, but a violation has no `detail` yet. It repeats the run if the verdict needs
// that.
RunResult run_phases(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                     const RunControl& control);

// For `RunResult::theme`.
std::string theme_name(const Scenario& scenario, std::uint64_t seed);

}  // namespace piccolo::sim
