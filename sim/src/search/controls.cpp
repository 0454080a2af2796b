#include "search/controls.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/coverage.hpp"
#include "run/control_run.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/run_facts.hpp"
#include "search/run_seeds.hpp"

namespace piccolo::sim {
namespace {

// Runs the first seeds of the whole campaign, so that all shards agree. Without an adapter, seeds
// run in this process, and their test framework would see the assertions that fail.
std::optional<CampaignResult> run_controls(const WorldDescription& world, const Scenario& scenario,
                                           Scenario::Control control, std::uint64_t runs,
                                           const CampaignOptions& campaign) {
  if (!campaign.fork || !TrapScope().traps_all()) return std::nullopt;
  const os::WithoutCoverage uncounted;
  CampaignOptions options;
  options.seeds = {campaign.seeds.first, campaign.seeds.first + runs - 1};
  options.jobs = campaign.jobs;
  options.failures_max = 1;
  if (campaign.time_budget) options.time_budget = *campaign.time_budget / 4;
  options.seed_patience = campaign.seed_patience;
  options.interrupted = campaign.interrupted;
  try {
    return run_seeds(world, with_control(scenario, control), options);
  } catch (const std::invalid_argument&) {
    return std::nullopt;  // the world refuses that scenario, which the user has not asked for
  }
}

std::uint64_t count_of(std::string_view counter, const RunTotals& totals) {
  const auto found = std::ranges::find(totals.counters, counter, &NamedCount::name);
  return found == totals.counters.end() ? 0 : found->value;
}

// The number of runs in which the control did its harm, or 0 unless all runs have passed. A known
// failure may be the very check that has noticed the harm.
std::uint64_t unnoticed_runs(const CampaignResult& result) {
  const RunTotals& totals = result.totals;
  if (result.failed > 0 || totals.runs < result.planned || totals.runs_with_known > 0) return 0;
  return count_of(effective_control_counter, totals);
}

RunWarning control_warning(std::string text, Scenario::Control control, std::uint64_t seed,
                           const RunTotals& totals) {
  return {.text = std::move(text),
          .runs = totals.runs,
          .seed = seed,
          .kind = RunWarning::Kind::control,
          .pattern = std::string(control_names.at(std::to_underlying(control)))};
}

// Copies what the runs have shown about the checks.
void learn_from(const RunTotals& controls, RunTotals& totals) {
  for (const RunTotals::Check& each : controls.checks) {
    const auto same = std::ranges::find(totals.checks, each.name, &RunTotals::Check::name);
    if (each.detects_loss && same != totals.checks.end()) same->detects_loss = true;
  }
  const auto shows_check = [](const Requirement& each) {
    return each.kind == Requirement::Kind::check_is_printed && each.met > 0;
  };
  if (std::ranges::none_of(controls.requirements, shows_check)) return;
  std::erase_if(totals.requirements, [](const Requirement& each) {
    return each.kind == Requirement::Kind::check_is_printed && each.met == 0;
  });
}

}  // namespace

void test_data_loss(const WorldDescription& world, const Scenario& scenario,
                    const CampaignOptions& campaign, const DataLossControl& how,
                    RunTotals& totals) {
  constexpr std::uint64_t seeds_min = 10;
  constexpr auto control = Scenario::Control::data_loss;
  if (campaign.seeds.size() < seeds_min ||
      totals.runs < std::min(seeds_min, campaign.shard.size(campaign.seeds)))
    return;
  const auto result = run_controls(world, scenario, control, how.runs_max, campaign);
  if (!result) return;
  if (result->failed > 0) learn_from(result->totals, totals);
  const std::uint64_t runs = unnoticed_runs(*result);
  if (runs == 0) return;
  std::string text = fmt::format(
      "no check failed in {} control run{} in which all nodes lost their data; let a client read "
      "back older writes, or {} if the nodes keep nothing",
      runs, runs == 1 ? "" : "s", how.if_stateless);
  totals.warnings.push_back(
      control_warning(std::move(text), control, campaign.seeds.first, totals));
  totals.warnings.back().is_remark = how.is_note;
}

void test_liveness(const WorldDescription& world, const Scenario& scenario,
                   const CampaignOptions& campaign, RunTotals& totals) {
  constexpr auto control = Scenario::Control::nodes_down;
  if (std::ranges::none_of(totals.checks, &RunTotals::Check::is_eventually)) return;
  const auto result = run_controls(world, scenario, control, 1, campaign);
  if (!result || unnoticed_runs(*result) == 0) return;
  std::vector<std::string> names;
  for (const RunTotals::Check& each : result->totals.checks) {
    if (each.is_eventually) names.push_back(fmt::format("`{}`", one_line(each.name)));
  }
  if (names.empty()) return;
  std::string text =
      fmt::format("{} {} met even if all nodes stay down; ask for new work, with `at_heal`",
                  fmt::join(names, ", "), names.size() == 1 ? "is" : "are");
  totals.warnings.push_back(
      control_warning(std::move(text), control, campaign.seeds.first, totals));
}

void test_exits(const WorldDescription& world, const Scenario& scenario,
                const CampaignOptions& campaign, RunTotals& totals) {
  constexpr auto control = Scenario::Control::no_faults;
  if (scenario.listed || scenario.faults.empty() ||
      count_of(piccolo::detail::excused_exits_counter, totals) == 0)
    return;
  const auto result = run_controls(world, scenario, control, 1, campaign);
  if (!result) return;
  const std::uint64_t seed = campaign.seeds.first;
  const auto warn = [&](const std::string& text) {
    totals.warnings.push_back(
        control_warning("in a control run without faults, " + text, control, seed, totals));
  };
  if (count_of(piccolo::detail::forbidden_exit_counter, result->totals) > 0 && result->failed > 0) {
    const Violation& failure = *result->groups.front().quickest.violation;
    totals.requirements.push_back(
        {fmt::format("the faults hide a failure of `{}`", failure.invariant), totals.runs, 0,
         seed});
    return warn(fmt::format("`{}` fails: {}", failure.invariant, failure.headline()));
  }
  const auto is_new_exit = [&totals](const RunWarning& each) {
    return each.pattern.starts_with(piccolo::detail::unexplained_exit_pattern) &&
           std::ranges::count(totals.warnings, each.pattern, &RunWarning::pattern) == 0;
  };
  const auto found = std::ranges::find_if(result->totals.warnings, is_new_exit);
  if (found != result->totals.warnings.end()) warn(found->text);
}

}  // namespace piccolo::sim
