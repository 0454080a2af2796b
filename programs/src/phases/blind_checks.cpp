#include "blind_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "checks/sights.hpp"
#include "control_run.hpp"
#include "health/client_errors.hpp"

namespace piccolo::programs {
namespace {

using Observation = sim::RunTotals::Observation;

// All but `full` have a third of the fault phase.
enum class Comparison : std::uint8_t {
  full,
  brief,
  without_clients_and_setup,
  without_clients,
  outage
};

Observation observed(const sim::RunTotals& totals, const std::string& name) {
  const auto found = std::ranges::lower_bound(totals.observations, name, {}, &Observation::name);
  return found != totals.observations.end() && found->name == name ? *found : Observation();
}

Observation observed(const sim::RunTotals& totals, std::string_view check, SightPart part) {
  return observed(totals, observation_name(check, part));
}

std::string_view without_digest(std::string_view values) {
  return values.substr(0, values.find('\n'));
}

class BlindChecks {
 public:
  BlindChecks(const ControlWorlds& worlds, const sim::Scenario& scenario,
              const sim::CampaignOptions& campaign, const sim::RunTotals& totals)
      : worlds_(worlds), scenario_(scenario), campaign_(campaign), totals_(totals) {}

  // Each returns what the check saw and the fix, or nothing.
  std::string of_final(const std::string& check, const CheckRow::Control& control) {
    const Observation values = observed(totals_, check, SightPart::values);
    const Observation count = observed(totals_, check, SightPart::count);
    if (control.fix_of_final.empty() || values.value.empty()) return {};
    if (control.compares_values ? count.varies : values.varies) return {};
    if (control.compares_values && !scenario_.programs.clients.empty()) {
      const std::string briefly = seen(Comparison::brief, check, SightPart::count);
      if (!briefly.empty() && briefly != count.value) return {};
    }
    if (!values.varies && is_same_without_workload(check, control, values.value)) {
      return fmt::format("sees the same in a control run without the workload: {}; {}",
                         without_digest(values.value), control.fix_of_final);
    }
    if (!control.compares_values || scenario_.programs.clients.empty()) return {};
    return of_partial_listing(check, count.value, control);
  }

  std::string of_clients(const std::string& check, const CheckRow::Control& control) {
    const Observation first = observed(totals_, check, SightPart::first_of_clients);
    if (control.fix_of_clients.empty() || first.value.empty()) return {};
    const std::string values = seen(Comparison::outage, check, SightPart::values_of_clients);
    if (values.empty()) return {};
    const std::string usual =
        first.varies ? seen(Comparison::brief, check, SightPart::first_of_clients) : first.value;
    if (seen(Comparison::outage, check, SightPart::first_of_clients) != usual) return {};
    const std::string_view name = std::string_view(check).substr(check.find(' ') + 1);
    const auto is_of_check = [name](const sim::FailureGroup& group) {
      return group.quickest.violation->invariant == name;
    };
    if (std::ranges::any_of(result_of(Comparison::outage).groups, is_of_check)) return {};
    return fmt::format(
        "still passes in a control run in which no connection succeeds, and sees {}; {}", values,
        control.fix_of_clients);
  }

  // An attempt that has ended with an error shows that the exit code means something.
  std::string of_exit_code(const std::string& client) {
    const auto attempts =
        std::ranges::find(totals_.attempts, client, &sim::RunTotals::Attempts::command);
    if (attempts == totals_.attempts.end() || attempts->failed + attempts->disturbed > 0) return {};
    const std::string command =
        observed(result_of(Comparison::outage).totals, unconnected_pass_of(client)).value;
    if (command.empty()) return {};
    return fmt::format(
        "{} still exits with 0 in a control run in which no connection succeeds; make it exit with "
        "the error of its tests, which a pipe such as `| tee` hides, or, if it is only a workload, "
        "make it a `[client.NAME]` without `must_succeed`",
        command);
  }

 private:
  // What `setup` stores is workload, too. But `final` may need its schema.
  bool is_same_without_workload(const std::string& check, const CheckRow::Control& control,
                                const std::string& values) {
    const sim::Programs& programs = scenario_.programs;
    if (programs.clients.empty() && !programs.setup.run) return false;
    const std::string bare = seen(Comparison::without_clients_and_setup, check, SightPart::values);
    if (!bare.empty() || !control.takes_expected_value || !programs.setup.run ||
        programs.clients.empty())
      return bare == values;
    return seen(Comparison::without_clients, check, SightPart::values) == values;
  }

  // The number of values is the same for each workload. That is right if the workload has no more.
  std::string of_partial_listing(const std::string& check, const std::string& count,
                                 const CheckRow::Control& control) {
    if (seen(Comparison::full, check, SightPart::count) != count) return {};
    const std::string values = seen(Comparison::full, check, SightPart::values);
    const std::string only = fmt::format("only ever sees {} value{}: {}", count,
                                         count == "1" ? "" : "s", without_digest(values));
    const std::string stray = seen(Comparison::full, check, SightPart::stray);
    if (!stray.empty() && has_strays_of_workload(check)) {
      return fmt::format(
          "{}; `final` then prints {} on a line without `{}`, which does not count, so join the "
          "values with blanks, as `echo` does if they have no quotes",
          only, stray, check);
    }
    const std::string joined = seen(Comparison::full, check, SightPart::joined);
    if (!joined.empty())
      return fmt::format("{}, which joins {} values of the clients; {}", only, joined,
                         control.fix_of_final);
    const std::string briefly = seen(Comparison::brief, check, SightPart::values);
    if (!briefly.empty() && briefly != values) {
      if (count != "1") return {};  // such as the latest ten
      return fmt::format("{}, or {} after a shorter workload; {}", only, without_digest(briefly),
                         control.fix_of_final);
    }
    const auto unseen_in = [&](Comparison which) {
      return std::stoull("0" + seen(which, check, SightPart::unseen_count));
    };
    if (briefly.empty() || unseen_in(Comparison::full) <= unseen_in(Comparison::brief)) return {};
    return fmt::format("{}, although the clients keep sending new ones, such as {}; {}", only,
                       seen(Comparison::full, check, SightPart::unseen), control.fix_of_final);
  }

  bool has_strays_of_workload(const std::string& check) {
    std::string idle = seen(Comparison::without_clients_and_setup, check, SightPart::stray_count);
    if (idle.empty() && scenario_.programs.setup.run)
      idle = seen(Comparison::without_clients, check, SightPart::stray_count);
    return !idle.empty() && idle != seen(Comparison::full, check, SightPart::stray_count);
  }

  std::string seen(Comparison which, std::string_view check, SightPart part) {
    return observed(result_of(which).totals, check, part).value;
  }

  const sim::CampaignResult& result_of(Comparison which) {
    const auto [found, is_new] = results_.try_emplace(which);
    if (is_new) found->second = run(which);
    return found->second;
  }

  sim::CampaignResult run(Comparison which) const {
    constexpr int brief_divisor = 3;
    ControlKind kind = ControlKind::no_workload;
    if (which == Comparison::full || which == Comparison::brief) kind = ControlKind::workload;
    if (which == Comparison::outage) kind = ControlKind::outage;
    const sim::WorldDescription world = worlds_(kind);
    sim::Scenario scenario = with_usual_sizes(world, scenario_, campaign_.seeds.first);
    if (which != Comparison::full)
      scenario.duration = scenario.duration.value_or(world.duration) / brief_divisor;
    if (which == Comparison::without_clients_and_setup) scenario.programs.setup = {"setup"};
    if (which == Comparison::outage) scenario.programs.final = {"final"};
    for (sim::ProgramSection& client : scenario.programs.clients) {
      if (kind == ControlKind::workload) continue;
      client.must_succeed = false;
      client.outages.reset();
      client.results.clear();
      client.more_results.clear();
    }
    // A link may name the host of `setup` and `final`.
    if (kind != ControlKind::workload) scenario.links.clear();
    scenario.known.clear();
    return run_without_faults(world, std::move(scenario), campaign_, 0);
  }

  const ControlWorlds& worlds_;
  const sim::Scenario& scenario_;
  const sim::CampaignOptions& campaign_;
  const sim::RunTotals& totals_;
  std::map<Comparison, sim::CampaignResult> results_;
};

}  // namespace

void find_blind_checks(const ControlWorlds& worlds, const sim::Scenario& scenario,
                       const sim::CampaignOptions& campaign, sim::RunTotals& totals) {
  BlindChecks blind(worlds, scenario, campaign, totals);
  for (const sim::RunTotals::Check& check : totals.checks) {
    const CheckRow* const row = find_check_row(check.name);
    if (row == nullptr || check.evaluations == 0) continue;
    std::string text = blind.of_final(check.name, row->control);
    if (text.empty()) text = blind.of_clients(check.name, row->control);
    if (text.empty()) continue;
    totals.requirements.push_back(
        {fmt::format("`{}` {}", check.name, text), totals.runs, 0, campaign.seeds.first, true});
  }
  for (const sim::ProgramSection& client : scenario.programs.clients) {
    std::string text = client.must_succeed ? blind.of_exit_code(client.name) : "";
    if (!text.empty())
      totals.requirements.push_back({std::move(text), totals.runs, 0, campaign.seeds.first, true});
  }
}

}  // namespace piccolo::programs
