// The faults of a run: their plan, whom they spare, and what it records when one begins, ends or is
// skipped.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "faults/fault_limits.hpp"
#include "faults/fault_targets.hpp"
#include "faults/network_faults.hpp"
#include "faults/subjects.hpp"
#include "faults/suite_seeds.hpp"
#include "faults/trusted_nodes.hpp"
#include "run/damage_limit.hpp"
#include "run/simulation_impl.hpp"
#include "scenario/traits_of.hpp"

namespace piccolo::sim {

FaultPlan Simulation::Impl::plan(FaultScene known) const {
  if (scenario.listed || has_build_thrown || scenario.faults.empty()) return listed;
  FaultPlan early = early_faults(known);
  const LatencyModel& latency = (early.empty() ? options.link : drawn_link).latency;
  const bool is_long_tailed = latency.shape == LatencyModel::Shape::long_tailed;
  known.exchange = slowest_sync + 2 * (latency.base + latency.spread / (is_long_tailed ? 8 : 1));
  if (!choices.theme->adapts) known.exchange = Duration(0);
  FaultPlan drawn = draw_fault_plan(known, choices, scenario.profile);
  limit_damage(drawn, known, description, scenario, choices);
  spare_tests(drawn);
  if (policy.forbids_exits && !demanded_faults(description, scenario).has(FaultKind::port_taken))
    std::erase_if(drawn, [](const Fault& each) { return each.kind == FaultKind::port_taken; });
  // They would be obeyed, as if the user had listed them.
  std::erase_if(drawn, [&known](const Fault& each) { return stops_not_durable(each, known); });
  if (early.empty()) return drawn;
  std::ranges::move(drawn, std::back_inserter(early));
  return early;
}

FaultPlan Simulation::Impl::early_faults(const FaultScene& known) const {
  if (!policy.runs_programs() || is_network_calm() || scenario.link || !scenario.links.empty() ||
      scenario.faults.leaves_out(FaultFamily::network))
    return {};
  return network_faults(drawn_link, known, scenario.profile);
}

bool Simulation::Impl::is_network_calm() const {
  return policy.runs_programs() && !scenario.link && (scenario.listed || scenario.faults.empty());
}

void Simulation::Impl::reseed(std::uint64_t to) {
  the_world->reseed(to);
  // A paced run stays paced, a sweep stays one, and no other run becomes either.
  const SuiteSeed alike{SuiteSeed::of(seed).kind, SuiteSeed::of(to).number};
  choices = choices_of(scenario, scenario.measured_pass ? alike.seed() : to);
  facts.sweep = choices.sweep;
  piccolo::detail::Preemptions::of(*the_world).depths = choices.preemption;
}

void Simulation::Impl::cast_trusted_nodes() {
  for (const ProcessId node : std::span(processes).first(nodes)) {
    const std::string& name = the_world->process_name(node);
    if (std::ranges::count(policy.trusted_nodes, name) > 0) cast.trusted.push_back(node);
    if (std::ranges::count(policy.not_durable_nodes, name) > 0) cast.not_durable.push_back(node);
    if (std::ranges::count(policy.unstoppable_nodes, name) > 0) cast.unstoppable.push_back(node);
  }
}

// Half a reply gives messages that no pattern can tell from a wrong answer, even after a reset.
void Simulation::Impl::spare_tests(FaultPlan& plan) const {
  const auto is_of_test = [this](HostId host) { return facts.hosts_of_tests.contains(host); };
  for (Fault& each : plan) {
    const bool is_inside = each.form == HupForm::reset_inside || each.form == HupForm::end_inside;
    if (each.kind != FaultKind::hup || !is_inside || !is_of_test(each.subjects[1])) continue;
    each.form = HupForm::reset_before;
    each.pick = 0;
  }
}

void Simulation::Impl::watch(const Fault& fault, TimePoint until) {
  using enum FaultKind;
  using Reach = piccolo::detail::WatchedFault::Reach;
  const bool stays = fault.kind == clock_step || fault.kind == dead_flow ||
                     (fault.kind == refuse && fault.form == RefuseForm::one);
  piccolo::detail::WatchedFault watched{fault.kind, the_world->now(),
                                        stays ? TimePoint::max() : until};
  for (const std::uint32_t subject : fault.subjects)
    watched.hosts.push_back(names_processes(fault) ? the_world->process_host(subject) : subject);
  if (watched.hosts.size() == 2 && has_value(fault, "{end}")) {
    watched.reach = has_value(fault, " -> ") ? Reach::one_way : Reach::both_ways;
  } else if (fault.kind == partition || fault.kind == swizzle) {
    watched.reach = Reach::links_of_hosts;
  }
  watched.is_of_syncs = fault.kind == disk_error && fault.form == DiskErrorForm::syncs;
  watched.keeps_all_effects = is_logging();
  if (fault.kind == hup) {
    watched.remark = remark_on_hang_up(fault, *the_world);
    watched.on_hang_up = [this](std::string_view remark) {
      if (is_logging()) note(fmt::format("the hang-up ends the stream {}", remark));
    };
  }
  piccolo::detail::FaultEffects::of(*the_world).watch(std::move(watched));
}

void Simulation::Impl::record(const Fault& fault, TimePoint until) {
  const auto watched = piccolo::detail::FaultEffects::of(*the_world).latest(fault.kind);
  begun_faults_.began(fault, watched, until);
  const bool is_of_link = watched->hosts.size() == 2 && has_value(fault, "{end}");
  facts.faults.push_back({fault.kind, describe(fault, scene()), the_world->now(), until,
                          watched->hosts, is_of_link, is_of_all_links(fault), watched});
  if (names_processes(fault)) facts.faults.back().process = fault.subjects.front();
}

// To correct a drift takes a step, so it stays if steps are excluded, and in a C++ world.
void Simulation::Impl::note_clock_fault(const Fault& fault, bool has_ended) {
  constexpr std::int64_t million = 1'000'000;
  if (fault.kind == FaultKind::clock_step && !has_ended) {
    Duration& stepped = clock_errors_[fault.subjects.front()];
    stepped = saturating_add(TimePoint(stepped), fault.by).time_since_epoch();
  }
  if (fault.kind != FaultKind::clock_drift || !policy.runs_programs() ||
      (!scenario.listed && !scenario.faults.has(FaultKind::clock_step)))
    return;
  const Duration since_start = the_world->now().time_since_epoch() / million * fault.amount;
  clock_errors_[fault.subjects.front()] += has_ended ? since_start : -since_start;
}

void Simulation::Impl::set_clocks_right() {
  for (const auto& [host, error] : std::exchange(clock_errors_, {})) {
    piccolo::detail::FaultEffects::correct_clock(*the_world, host, error);
    if (!policy.runs_programs() && !output.has_programs() && !is_logging()) continue;
    const std::string line =
        fmt::format("the wall clock of {} is set right", the_world->host_name(host));
    note(line);
    facts.faults.push_back(
        {FaultKind::clock_step, line, the_world->now(), the_world->now(), {host}});
  }
}

void Simulation::Impl::pause_faults(Duration time) {
  if (!schedule || phase >= RunPhase::recovery) return;
  note(fmt::format("a program has asked for {} without faults", format_duration(time)));
  pause_faults_until(the_world->now() + time);
}

void Simulation::Impl::pause_faults_until(TimePoint time) {
  schedule->pause_until(time);
  for (piccolo::detail::BegunFault& each : facts.faults)
    each.until = std::min(each.until, the_world->now());
}

void Simulation::Impl::serve_suites() {
  facts.end_fault_phase = [this] { end_fault_phase(); };
  facts.inject_at_write = std::bind_front(&Impl::inject_at_write, this);
  facts.steps_on_link = std::bind_front(&Activity::steps_on_link, &activity);
  facts.line_of = [this](const Fault& fault) { return to_line(fault, scene()); };
  facts.sweep = choices.sweep;
  if (choices.pacing && !scenario.measured_pass->has_given_passes)
    facts.whole_passes = choices.pacing->passes();
}

// The fault is kept with the number of its step, so that a list of the faults gives the same run.
bool Simulation::Impl::inject_at_write(Fault fault, const StreamEnd& end) {
  if (!schedule || have_faults_ended || !fault.moment || !choices.enabled.has(fault.kind) ||
      !is_left_to_incidents(fault.kind, scenario.profile))
    return false;
  fault.moment->nth = activity.steps_on_link(end.role, fault.subjects[0], fault.subjects[1]) + 1;
  FaultPlan one{std::move(fault)};
  limit_counts(one, scenario.profile, swept);
  if (one.empty()) return false;
  schedule->add_at_step(swept.emplace_back(std::move(one.front())), end.connection);
  return true;
}

void Simulation::Impl::end_fault_phase() {
  if (!std::exchange(have_faults_ended, true)) interrupt();
}

void Simulation::Impl::end_all_faults() {
  schedule->set_phase_end(the_world->now().time_since_epoch());
  pause_faults_until(TimePoint::max());
}

// A suite that hangs makes no more requests, so it would otherwise wait for the whole `duration`.
void Simulation::Impl::limit_calm() {
  const Duration patience = traits_of(scenario).recovery_timeout;
  if (have_faults_ended || patience.count() == 0) return;
  if (the_world->now() >= calm_from_ + patience) return end_fault_phase();
  the_world->at(calm_from_ + patience, [this] { limit_calm(); });
}

void Simulation::Impl::fault_began(const Fault& fault, TimePoint until) {
  if (!policy.runs_programs() || !is_of_all_links(fault)) {
    depth.fault_began();
    calm_from_ = std::max(calm_from_, until);
    families |= family_of(fault.kind, fault.form);
  }
  const bool has_programs = policy.runs_programs() || output.has_programs();
  const bool is_hang_up = fault.kind == FaultKind::hup;
  if (has_programs || is_logging() || is_hang_up) watch(fault, until);
  if (has_programs) {
    record(fault, until);
  } else {
    const auto& effects = piccolo::detail::FaultEffects::of(*the_world);
    begun_faults_.began_unwatched(fault, the_world->now(), until,
                                  is_hang_up ? effects.latest(fault.kind) : nullptr);
  }
  note_clock_fault(fault, false);
  if (fault.kind == FaultKind::pause)
    pauses.push_back({fault.subjects.front(), the_world->now(), until});
  if (fault.kind == FaultKind::suspend) {
    for (const ProcessId process : processes) {
      if (the_world->process_host(process) == fault.subjects.front())
        pauses.push_back({process, the_world->now(), until});
    }
  }
  if (fault.kind == FaultKind::upgrade && the_world->running(fault.subjects.front()))
    stopping.insert(fault.subjects.front());
  restarts.fault_began(fault, until);
  if (is_logging()) watcher->fault_began(fault, scene(), until);
}

void Simulation::Impl::fault_ended(const Fault& fault) {
  if (is_logging()) watcher->fault_ended(fault, scene());
  restarts.fault_ended(fault);
  note_clock_fault(fault, true);
}

void Simulation::Impl::fault_skipped(const SkippedFault& skipped) {
  if (!is_logging()) return;
  note(fmt::format("skipped `{}`, because {}", describe(skipped.fault, scene()), skipped.why));
}

}  // namespace piccolo::sim
