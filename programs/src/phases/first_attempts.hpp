#pragma once

// A run without faults, in which each test runs at least once. It tells how long the recovery must
// wait, and which requests paced seeds and the sweep can place their faults at.

#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "command/command_extension.hpp"
#include "faults/suite_pass.hpp"
#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/world_description.hpp"
#include "run/run_facts.hpp"

namespace piccolo::programs {

class SuitePasses;
struct HealthFacts;

// Which of the runs of `measure_tests` a world is built for.
struct Measurement {
  std::size_t variant = 0;  // of the test commands
  bool is_survey = false;   // it also measures the passes of the suites
};

// Takes the place of `Recovery`: the run ends when each `must_succeed` client has passed, or has
// kept failing for the default `recovery_timeout`, and all test commands have ended.
class FirstAttempts final : public Observer {
 public:
  // The arguments must outlive this.
  FirstAttempts(sim::Simulation& simulation, const HealthFacts& facts, const SuitePasses& passes,
                bool is_survey);

 private:
  void program_exited(ProcessId process, int code) override;

  World& world_;
  std::set<ProcessId> awaited_;
};

struct MeasuredTests {
  Duration longest{0};                    // of the attempts that have ended
  std::optional<sim::Violation> failure;  // of the first run that has one
  std::shared_ptr<const detail::SuitePass>
      pass;  // null unless `may_be_paced`, and a pass has ended

  // Time enough for a disturbed attempt, for a clean one, and for `final`.
  Duration recovery_timeout() const;
};

// Whether the scenario has a test suite, and leaves the faults and their time to the seed.
bool may_be_paced(const sim::Scenario& scenario);

// Runs the world once for each variant. `build` must give it `FirstAttempts`.
MeasuredTests measure_tests(sim::WorldDescription world, sim::Scenario scenario,
                            std::size_t variants, const sim::RunLimit& limit,
                            const std::function<void(sim::Simulation&, Measurement)>& build);

using piccolo::detail::default_recovery_timeout;

}  // namespace piccolo::programs
