#include "run/run_preemptions.hpp"

#include <algorithm>
#include <set>

#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::sim {
namespace {

using piccolo::detail::Preemption;
using piccolo::detail::Preemptions;

Fault as_fault(const Preemption& preemption) {
  Fault fault;
  fault.kind = FaultKind::preempt;
  fault.form = preemption.is_after ? PreemptForm::after : PreemptForm::before;
  fault.at = preemption.from;
  fault.subjects = {preemption.process};
  fault.by = preemption.length;
  fault.amount = static_cast<std::int64_t>(preemption.nth);
  fault.pick = static_cast<std::uint64_t>(preemption.thread);
  fault.point = preemption.point;
  return fault;
}

Preemption as_preemption(const Fault& fault) {
  return {fault.subjects.front(),
          static_cast<int>(fault.pick),
          fault.point,
          fault.form == PreemptForm::after,
          fault.at,
          static_cast<std::uint64_t>(fault.amount),
          fault.by};
}

// A seed can have thousands of random ones.
void log_preemptions(Preemptions& preemptions, const FaultScene& scene, RunObserver& log) {
  const bool shows_all = log.level() == LogLevel::trace;
  preemptions.began = [&log, scene, shows_all](const Preemptions::Made& made) {
    if (!made.is_listed && !shows_all) return;
    log.fault_began(as_fault(made.what), scene, made.at + made.what.length);
    if (!made.explanation.empty()) log.note(printable(made.explanation.front(), 300));
  };
  preemptions.ended = [&log, scene, shows_all](const Preemptions::Made& made) {
    if (made.is_listed || shows_all) log.fault_ended(as_fault(made.what), scene);
  };
}

}  // namespace

void plan_preemptions(const World& world, const Scenario& scenario, const FaultPlan& listed,
                      const FaultScene& scene, std::span<const ProcessId> trusted,
                      RunObserver* log) {
  Preemptions& preemptions = Preemptions::of(world);
  if (const auto& most = scenario.profile.of(FaultKind::preempt).count_max)
    preemptions.random_max = *most;
  for (const Fault& each : listed) {
    if (each.kind == FaultKind::preempt) preemptions.listed.push_back(as_preemption(each));
  }
  preemptions.trusted.insert(trusted.begin(), trusted.end());
  // Helpers follow the clients, and no fault is aimed at them.
  for (std::size_t each = scene.processes.size(); each < world.process_count(); ++each) {
    const bool is_client = each < scene.processes.size() + scene.clients;
    (is_client ? preemptions.clients : preemptions.spared).insert(static_cast<ProcessId>(each));
  }
  if (log != nullptr) log_preemptions(preemptions, scene, *log);
}

void turn_off_random_preemptions(Scenario& scenario) noexcept {
  scenario.profile.of(FaultKind::preempt).count_max = 0;
}

bool has_random_preemptions(const Scenario& scenario) noexcept {
  return scenario.profile.of(FaultKind::preempt).count_max != 0U;
}

std::vector<std::string> random_preemptions(const World& world, const FaultScene& scene) {
  const auto& made = Preemptions::of(world).made;
  std::vector<std::string> lines;
  if (made.size() < world.fault_counts()[FaultKind::preempt].injected) return lines;
  for (const Preemptions::Made& each : made) {
    if (!each.is_listed) lines.push_back(to_line(as_fault(each.what), scene));
  }
  return lines;
}

std::vector<TimedLine> explain_preemptions(const World& world, const FaultScene& scene) {
  std::vector<TimedLine> lines;
  for (const Preemptions::Made& each : Preemptions::of(world).made) {
    if (each.explanation.empty()) continue;
    lines.push_back({each.at, "fault: " + printable(describe(as_fault(each.what), scene), 300)});
    for (const std::string& line : each.explanation)
      lines.push_back({each.at, "  " + printable(line, 300)});
  }
  return lines;
}

std::vector<std::string> missed_preemptions(const World& world, const FaultScene& scene) {
  const Preemptions& preemptions = Preemptions::of(world);
  std::set<std::string> made;
  for (const Preemptions::Made& each : preemptions.made) {
    if (each.is_listed) made.insert(to_line(as_fault(each.what), scene));
  }
  std::vector<std::string> missed;
  for (const Preemption& each : preemptions.listed) {
    std::string line = to_line(as_fault(each), scene);
    if (preemptions.made.size() < Preemptions::made_max && !made.contains(line))
      missed.push_back(std::move(line));
  }
  return missed;
}

}  // namespace piccolo::sim
