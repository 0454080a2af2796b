#include "run/run_evidence.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::sim {

void RunEvidence::counter(std::string name, std::function<std::uint64_t()> value) {
  counters_.push_back({std::move(name), std::move(value)});
}

void RunEvidence::evaluated(std::string_view check, std::uint64_t times,
                            std::uint64_t during_faults) {
  auto found = std::ranges::find(checks_, check, &RunTotals::Check::name);
  if (found == checks_.end()) found = checks_.insert(found, RunTotals::Check{std::string(check)});
  found->evaluations += times;
  found->during_faults += during_faults;
}

void RunEvidence::require_in_some_run(Requirement requirement, std::function<bool()> is_met) {
  Conditions& conditions = requirements_[std::move(requirement.complaint)];
  conditions.any_of.push_back(std::move(is_met));
  conditions.is_advisory = requirement.is_advisory;
  conditions.kind = requirement.kind;
}

void RunEvidence::warn(RunWarning warning) {
  warning.runs = 1;
  if (std::ranges::count(warnings_, warning.text, &RunWarning::text) == 0)
    warnings_.push_back(std::move(warning));
}

void RunEvidence::add_to(
    RunTotals& of_run, std::uint64_t seed,
    const std::function<void(std::string_view, std::string_view)>& threw) const {
  for (const Counter& each : counters_) {
    try {
      of_run.counters.push_back({each.name, each.value()});
    } catch (...) {
      threw("the counter", each.name);
    }
  }
  for (const auto& [text, conditions] : requirements_) {
    bool is_met = false;
    try {
      is_met = std::ranges::any_of(conditions.any_of, [](const auto& each) { return each(); });
    } catch (...) {
      threw("the requirement", text);
    }
    of_run.requirements.push_back(
        {text, 1, is_met ? 1U : 0U, seed, conditions.is_advisory, conditions.kind});
  }
  of_run.checks = checks_;
  of_run.warnings = warnings_;
  const auto text_of = [&threw](const auto& function, std::string_view kind,
                                std::string_view name) {
    try {
      return function();
    } catch (...) {
      threw(kind, name);
    }
    return std::string();
  };
  for (const auto& each : remarks_) {
    std::string text = text_of(each, "a remark", {});
    if (!text.empty() && std::ranges::count(of_run.warnings, text, &RunWarning::text) == 0)
      of_run.warnings.push_back({.text = std::move(text), .runs = 1, .is_remark = true});
  }
  for (const auto& [name, each] : observations_) {
    std::string value = text_of(each, "the observation", name);
    if (!value.empty()) of_run.observations.push_back({name, std::move(value)});
  }
}

}  // namespace piccolo::sim
