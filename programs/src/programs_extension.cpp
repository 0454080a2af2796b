// The runs that `piccolo run` adds to a campaign: for deadlines, and as controls.

#include <fmt/format.h>

#include <algorithm>

#include "antithesis/test_plan.hpp"
#include "command/world_flags.hpp"
#include "phases/blind_checks.hpp"
#include "phases/control_run.hpp"
#include "phases/stress_test.hpp"
#include "programs_world.hpp"

namespace piccolo::programs {

const MeasuredTests& ProgramsExtension::measure(const sim::WorldDescription& world,
                                                const sim::Scenario& scenario,
                                                Duration patience) const {
  if (measured_ && measured_->first == scenario.programs) return measured_->second;
  const bool has_test =
      std::ranges::any_of(scenario.programs.clients, &sim::ProgramSection::must_succeed);
  const std::size_t variants =
      std::max<std::size_t>(count_test_variants(world, scenario), has_test ? 1 : 0);
  const auto build_variant = [](sim::Simulation& sim, std::size_t each) {
    build_programs(sim, std::nullopt, each);
  };
  return measured_
      .emplace(scenario.programs, measure_tests(world, scenario, variants, patience, build_variant))
      .second;
}

// A repro file has the timeout of its campaign.
std::string ProgramsExtension::measure_deadlines(sim::ChosenWorld& chosen,
                                                 Duration patience) const {
  sim::Scenario& scenario = chosen.scenario;
  if (scenario.recovery_timeout || scenario.repro || is_stress_test(scenario)) return {};
  const Duration timeout = measure(*chosen.world, scenario, patience).recovery_timeout();
  if (timeout > default_recovery_timeout) scenario.recovery_timeout = timeout;
  return " --recovery-timeout " + format_duration(timeout);
}

sim::RunPolicy ProgramsExtension::policy() const {
  sim::RunPolicy own = FileExtension::policy();
  own.kind = sim::WorldKind::programs;
  return own;
}

void ProgramsExtension::fit_policy(const sim::Scenario& scenario, sim::RunPolicy& to) const {
  FileExtension::fit_policy(scenario, to);
  if (is_stress_test(scenario)) to.kind = sim::WorldKind::stress_test;
}

void ProgramsExtension::test_checks(const sim::WorldDescription& world,
                                    const sim::Scenario& scenario,
                                    const sim::CampaignOptions& options,
                                    sim::RunTotals& totals) const {
  run_tests_undisturbed(world, scenario, options, totals);
  // The seeds need not have chosen each test command.
  if (count_test_variants(world, scenario) > 0) {
    if (const auto& failure = measure(world, scenario, options.seed_patience).failure) {
      totals.requirements.push_back(
          {fmt::format("when each test command runs once without faults, `{}` fails: {}",
                       failure->invariant, failure->headline()),
           totals.runs, 0, options.seeds.first, false});
    }
  }
  const ControlWorlds worlds = [&world](ControlKind kind) {
    sim::WorldDescription control = world;
    control.build = [kind](sim::Simulation& sim) { build_programs(sim, kind); };
    return control;
  };
  run_control(worlds(ControlKind::data_loss), scenario, options, totals);
  find_blind_checks(worlds, scenario, options, totals);
}

std::string ProgramsExtension::explain_failures(const sim::WorldDescription& world,
                                                const sim::Scenario& scenario,
                                                const sim::CampaignOptions& options) const {
  return is_stress_test(scenario) ? explain_broken_test(world, scenario, options) : "";
}

}  // namespace piccolo::programs
