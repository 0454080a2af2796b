// The runs that `piccolo run` adds to a campaign: for deadlines, and as controls.

#include <fmt/format.h>

#include <algorithm>

#include "antithesis/test_plan.hpp"
#include "command/world_flags.hpp"
#include "phases/blind_checks.hpp"
#include "phases/control_run.hpp"
#include "phases/stress_test.hpp"
#include "piccolo/os/coverage.hpp"
#include "programs_world.hpp"

namespace piccolo::programs {

const MeasuredTests& ProgramsExtension::measure(const sim::WorldDescription& world,
                                                const sim::Scenario& scenario,
                                                const sim::RunLimit& limit) const {
  if (measured_ && measured_->first == scenario.programs) return measured_->second;
  const bool has_test =
      std::ranges::any_of(scenario.programs.clients, &sim::ProgramSection::must_succeed);
  const std::size_t variants =
      std::max<std::size_t>(count_test_variants(world, scenario), has_test ? 1 : 0);
  const auto build_variant = [](sim::Simulation& sim, Measurement each) {
    build_programs(sim, std::nullopt, each);
  };
  return measured_
      .emplace(scenario.programs, measure_tests(world, scenario, variants, limit, build_variant))
      .second;
}

std::string ProgramsExtension::complete_scenario(sim::ChosenWorld& chosen,
                                                 const sim::RunLimit& limit) const {
  sim::Scenario& scenario = chosen.scenario;
  if (is_stress_test(scenario)) return {};
  if (may_be_paced(scenario)) scenario.measured_pass = measure(*chosen.world, scenario, limit).pass;
  // A repro file has the timeout of its campaign.
  if (scenario.recovery_timeout || scenario.repro) return {};
  const Duration timeout = measure(*chosen.world, scenario, limit).recovery_timeout();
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
  const sim::Programs& programs = scenario.programs;
  const std::vector<std::string> of_final =
      programs.final.on.empty() ? std::vector<std::string>() : programs.hosts_of(programs.final);
  for (const sim::ProgramSection& node : programs.nodes) {
    to.forbids_exits |= !node.may_exit;
    if (node.may_lose == 0) continue;
    to.losable.push_back({node.numbered_names(), node.may_lose});
    if (!of_final.empty()) std::erase(to.losable.back().hosts, of_final.front());
  }
}

void ProgramsExtension::test_checks(const sim::WorldDescription& world,
                                    const sim::Scenario& scenario,
                                    const sim::CampaignOptions& options,
                                    sim::RunTotals& totals) const {
  run_tests_undisturbed(world, scenario, options, totals);
  // The seeds need not have chosen each test command.
  if (count_test_variants(world, scenario) > 0) {
    if (const auto& failure = measure(world, scenario, {options.seed_patience}).failure) {
      totals.requirements.push_back(
          {fmt::format("when each test command runs once without faults, `{}` fails: {}",
                       failure->invariant, failure->headline()),
           totals.runs, 0, options.seeds.first, false});
    }
  }
  const os::WithoutCoverage uncounted;
  const ControlWorlds worlds = [&world](ControlKind kind) {
    sim::WorldDescription control = world;
    control.build = [kind](sim::Simulation& sim) { build_programs(sim, kind); };
    return control;
  };
  if (!run_control(worlds(ControlKind::data_loss), scenario, options, totals))
    note_unnoticed_loss(world, scenario, options, totals);
  find_blind_checks(worlds, scenario, options, totals);
}

std::string ProgramsExtension::explain_failures(const sim::WorldDescription& world,
                                                const sim::Scenario& scenario,
                                                const sim::CampaignOptions& options) const {
  return is_stress_test(scenario) ? explain_broken_test(world, scenario, options) : "";
}

}  // namespace piccolo::programs
