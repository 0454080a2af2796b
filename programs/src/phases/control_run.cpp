#include "control_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "checks/check_table.hpp"
#include "data_loss.hpp"
#include "health/program_errors.hpp"
#include "output/line_patterns.hpp"
#include "search/controls.hpp"
#include "search/run_seeds.hpp"

namespace piccolo::programs {
namespace {

struct StoredDataCheck {
  sim::RunTotals::Check* check;
  CheckRow::StoredData data;
  std::string pattern;  // for `known`, so that a run goes on to its other checks
  bool has_passed = false;
};

std::vector<StoredDataCheck> stored_data_checks(sim::RunTotals& totals,
                                                const std::string& isolation) {
  std::vector<StoredDataCheck> found;
  for (sim::RunTotals::Check& each : totals.checks) {
    const CheckRow* const row = find_check_row(each.name);
    if (row == nullptr || row->stored_data.fix.empty()) continue;
    const CheckRow::StoredData& data = row->stored_data;
    const bool has_name = each.name != row->keyword;
    if (!data.history_failure.empty() && !has_name && each.evaluations > 0)
      found.push_back({&each, data, exact_pattern(data.history_failure)});
    if (each.name == transactions_check && each.evaluations > 0)
      found.push_back({&each, data, exact_pattern(isolation)});
    if (data.history_failure.empty() && has_name && each.during_faults > 0)
      found.push_back({&each, data, exact_pattern(each.name.substr(row->keyword.size() + 1))});
  }
  return found;
}

void take_outcome(const sim::RunTotals& run, StoredDataCheck& of) {
  const std::string& name = of.check->name;
  of.check->detects_loss |= std::ranges::any_of(run.known, [&of](const sim::KnownCount& each) {
    return each.pattern == of.pattern && each.runs > 0;
  });
  const std::string_view counter =
      name == transactions_check ? conclusive_transactions_counter : conclusive_history_counter;
  const bool is_conclusive = std::ranges::any_of(
      run.counters,
      [counter](const sim::NamedCount& each) { return each.name == counter && each.value > 0; });
  of.has_passed |= std::ranges::any_of(run.checks, [&](const sim::RunTotals::Check& each) {
    return each.name == name &&
           (of.data.history_failure.empty() ? each.during_faults > 0 : is_conclusive);
  });
}

std::string blind_check_warning(const StoredDataCheck& of) {
  return fmt::format("`{}` still passes in a control run that destroys the data of all nodes; {}",
                     of.check->name, of.data.fix);
}

bool has_only_failed(const sim::Requirement& each) {
  return each.met == 0 && each.kind == sim::Requirement::Kind::client_succeeds;
}

bool has_only_failed_requests(const sim::Requirement& each) {
  return each.met == 0 && each.kind == sim::Requirement::Kind::request_succeeds;
}

}  // namespace

sim::Scenario with_usual_sizes(const sim::WorldDescription& world, sim::Scenario scenario,
                               std::uint64_t seed) {
  const FaultSet kinds = std::exchange(scenario.faults, FaultSet::none());
  scenario = sim::settled(world, std::move(scenario), seed);
  scenario.faults = kinds;
  return scenario;
}

sim::CampaignResult run_without_faults(const sim::WorldDescription& world, sim::Scenario scenario,
                                       const sim::CampaignOptions& campaign, std::uint64_t index) {
  scenario.listed.emplace();
  scenario.repro.reset();
  scenario.broken.clear();
  scenario.heal = sim::Heal::all;
  sim::CampaignOptions options;
  options.fork = campaign.fork;
  options.time_budget = campaign.time_budget;
  options.seed_patience = campaign.seed_patience;
  options.interrupted = campaign.interrupted;
  options.seeds = {campaign.seeds.first + index, campaign.seeds.first + index};
  return sim::run_seeds(world, scenario, options);
}

void run_tests_undisturbed(const sim::WorldDescription& world, const sim::Scenario& scenario,
                           const sim::CampaignOptions& campaign, sim::RunTotals& totals) {
  const bool has_test =
      std::ranges::any_of(scenario.programs.clients, &sim::ProgramSection::must_succeed);
  const bool has_excused_exits =
      std::ranges::count(totals.counters, excused_exits_counter, &sim::NamedCount::name) > 0;
  const bool may_hide_failure =
      (has_test || has_excused_exits) && !scenario.listed && !scenario.faults.empty();
  const bool may_hide_work =
      std::ranges::any_of(totals.requirements, has_only_failed_requests) ||
      (std::ranges::any_of(totals.requirements, has_only_failed) &&
       std::ranges::any_of(totals.attempts, [](const auto& each) { return each.disturbed > 0; }));
  if (!may_hide_failure && !may_hide_work) return;
  const std::uint64_t seed = campaign.seeds.first;
  const sim::CampaignResult result =
      run_without_faults(world, with_usual_sizes(world, scenario, seed), campaign, 0);
  for (sim::Requirement& each : totals.requirements) {
    const auto calm =
        std::ranges::find(result.totals.requirements, each.complaint, &sim::Requirement::complaint);
    const bool is_about_failures = has_only_failed(each) || has_only_failed_requests(each);
    if (is_about_failures && calm != result.totals.requirements.end()) each.met = calm->met;
  }
  if (!may_hide_failure || result.groups.empty()) return;
  const sim::Violation& failure = *result.groups.front().quickest.violation;
  totals.requirements.push_back(
      {fmt::format("the faults hide a failure: with `--faults none`, seed {} fails `{}`: {}", seed,
                   failure.invariant, failure.headline()),
       totals.runs, 0, seed, false});
}

bool run_control(const sim::WorldDescription& control, sim::Scenario scenario,
                 const sim::CampaignOptions& campaign, sim::RunTotals& totals) {
  constexpr std::uint64_t runs_max = 3;
  std::vector<StoredDataCheck> checks = stored_data_checks(totals, scenario.programs.isolation);
  for (const StoredDataCheck& each : checks) scenario.known.push_back(each.pattern);
  const auto detects_loss = [](const StoredDataCheck& each) { return each.check->detects_loss; };
  for (std::uint64_t run = 0; run < runs_max && !std::ranges::all_of(checks, detects_loss); ++run) {
    const sim::CampaignResult result = run_without_faults(control, scenario, campaign, run);
    for (StoredDataCheck& each : checks) take_outcome(result.totals, each);
    // Something else has noticed the loss, such as a `final` that fails, or the run was cut short.
    if (result.failed > 0 || result.totals.runs_ended_by_known > 0 || result.totals.runs == 0 ||
        result.end != sim::CampaignEnd::all_seeds)
      return true;
  }
  for (const StoredDataCheck& each : checks) {
    if (each.has_passed && !detects_loss(each))
      totals.requirements.push_back(
          {blind_check_warning(each), totals.runs, 0, campaign.seeds.first, true});
  }
  return !checks.empty();
}

// The cases of a test suite create their own data, so they need not notice that older data is gone.
void note_unnoticed_loss(const sim::WorldDescription& world, const sim::Scenario& scenario,
                         const sim::CampaignOptions& campaign, sim::RunTotals& totals) {
  const sim::Programs& programs = scenario.programs;
  const auto keeps_nothing = [](const sim::ProgramSection& each) {
    return each.stateless || each.job;
  };
  const auto is_printed = [](const sim::RunTotals::Check& each) {
    return find_check_row(each.name) != nullptr;
  };
  const bool is_only_suite =
      std::ranges::all_of(programs.clients, &sim::ProgramSection::must_succeed) &&
      std::ranges::none_of(totals.checks, is_printed);
  if (is_only_suite || std::ranges::all_of(programs.nodes, keeps_nothing)) return;
  sim::test_data_loss(world, scenario, campaign,
                      {.runs_max = 3, .if_stateless = "set `stateless`", .is_note = true}, totals);
}

}  // namespace piccolo::programs
