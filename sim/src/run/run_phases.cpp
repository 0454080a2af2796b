#include "run/run_phases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <utility>

#include "faults/fault_limits.hpp"
#include "faults/late_faults.hpp"
#include "faults/steps.hpp"
#include "faults/themes.hpp"
#include "piccolo/core/frame_pool.hpp"
#include "run/control_run.hpp"
#include "run/core_liveness.hpp"
#include "run/failure.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/run_moments.hpp"
#include "run/run_preemptions.hpp"
#include "run/simulation_impl.hpp"
#include "run/skipped_faults.hpp"
#include "run/stop_awaited.hpp"

namespace piccolo::sim {
namespace {

// The recovery only waits for the requests that began before it. So clients first get this much
// time to send some to a host that stays down.
constexpr Duration time_to_meet_loss = std::chrono::seconds(5);

bool waits_for_call(const Fault& fault) noexcept {
  return fault.moment && fault.moment->name == steps::call;
}

// The phases of a run. Each returns true if nothing failed.
class Run final : PausedRun {
 public:
  Run(Simulation::Impl& simulation, const Scenario& given, const RunControl& control)
      : sim_(simulation),
        world_(simulation.world()),
        given_(given),
        control_(control),
        core_(simulation),
        moments_(simulation.scenario, control.pauses),
        scene_(simulation.scene()) {}

  bool all_phases() {
    const auto continues_after = [this](RunEnd end) { return control_.until > end; };
    return begin() && continues_after(RunEnd::first_draft) && settle_plan() &&
           (continues_after(RunEnd::final_plan) || sim_.choices.sweep) && run_with_faults() &&
           continues_after(RunEnd::final_plan) && recover() && continues_after(RunEnd::recovery) &&
           stop() && check_end() && check_leaks();
  }

  std::vector<std::string> plan_as_lines() const {
    std::vector<std::string> lines;
    for (const FaultPlan* const faults : std::array<const FaultPlan*, 2>{&plan_, &sim_.swept}) {
      for (const Fault& fault : *faults) lines.push_back(to_line(fault, scene_));
    }
    return lines;
  }

 private:
  // The phases before the faults. Afterwards, the run has the first draft of its plan.
  bool begin() {
    if (sim_.has_build_thrown) {
      if (sim_.is_logging()) sim_.watcher->started(scene_);
      return false;
    }
    piccolo::detail::Preemptions::of(world_).explains =
        sim_.watcher == nullptr || sim_.watcher->wants_explanation();
    plan_preemptions(world_, sim_.scenario, sim_.listed, scene_, sim_.cast.trusted,
                     sim_.is_logging() ? sim_.watcher : nullptr);
    if (control_.on_pause || sim_.facts.lists_requests || !enabled_faults(sim_.scenario).empty())
      sim_.activity.watch(world_, scene_);
    if (sim_.facts.lists_requests) sim_.activity.list_requests_in(sim_.facts.requests);
    if (sim_.facts.lists_requests || std::ranges::any_of(sim_.listed, waits_for_call))
      sim_.activity.report_calls();
    if (sim_.set_up && !set_up()) return false;
    sim_.phase = RunPhase::faults;
    add_control();
    for (const ProcessId process : sim_.processes) world_.start(process);
    if (sim_.is_logging()) sim_.watcher->started(sim_.scene());
    sim_.activity.report_to(
        sim_.schedule.emplace(world_, FaultPlan(), scene_, &sim_, &sim_.resolver));
    if (sim_.scenario.listed &&
        (control_.notes_moments || piccolo::detail::Preemptions::of(world_).explains))
      sim_.schedule->note_moments();
    sim_.schedule->drop(sim_.scenario.dropped_families);
    if (sim_.scenario.passes > 0) sim_.limit_calm();
    plan_ = sim_.early_faults(scene_);
    for (; armed_ < plan_.size(); ++armed_) sim_.schedule->add(plan_[armed_]);
    if (!wait_for_work()) return false;
    draft_plan();
    return true;
  }

  void add_control() {
    using enum Scenario::Control;
    if (sim_.scenario.control != data_loss && sim_.scenario.control != nodes_down) return;
    std::vector<ProcessId> nodes = sim_.processes;
    std::erase_if(nodes, [this](ProcessId each) { return sim_.output.is_client(each); });
    sim_.face.keep<ControlRun>(sim_.face, sim_.scenario.control, std::move(nodes), scene_.duration);
  }

  void draft_plan() {
    plan_ = sim_.plan(scene_);
    std::erase_if(plan_, [](const Fault& each) { return each.kind == FaultKind::preempt; });
  }

  bool settle_plan() {
    const bool has_passed = !measures_failover() || measure_failover();
    if (sim_.is_logging()) sim_.watcher->planned(plan_, sim_.scene());
    return has_passed;
  }

  bool set_up() {
    const Simulation::Impl::SetUp& phase = *sim_.set_up;
    sim_.phase = RunPhase::setup;
    sim_.note("setup begins; time stays at 0 until it finishes");
    world_.at(TimePoint(), phase.begin);
    const Duration took = world_.run_set_up(phase.within);
    if (!world_.failure() && !phase.is_done()) {
      const std::string state =
          phase.state ? sim_.attempt("the state of `set_up`", {}, phase.state) : std::string();
      if (!world_.failure()) sim_.reject(state);
    }
    if (world_.failure()) {
      if (sim_.is_logging()) sim_.watcher->started(sim_.scene());
      return false;
    }
    if (sim_.is_logging()) sim_.note(fmt::format("setup finished after {}", format_duration(took)));
    return true;
  }

  bool wait_for_work() {
    if (!sim_.faults_wait()) return true;
    if (sim_.set_up) sim_.progress_of_setup = sim_.depth.progress();
    if (sim_.is_working()) return true;
    const TimePoint latest(longest_wait_for_work(*sim_.choices.theme, scene_));
    sim_.phase = RunPhase::warm_up;
    while (world_.now() < latest && !sim_.is_working()) {
      if (!run_until(latest)) return false;
    }
    sim_.phase = RunPhase::faults;
    scene_.earliest = world_.now().time_since_epoch() + Duration(1);
    sim_.activity.describe(scene_);
    sim_.note(sim_.is_working() ? "the system is up; faults can begin"
                                : "the system is not up yet, but faults can begin");
    return true;
  }

  bool measures_failover() const {
    return scene_.earliest.count() > 0 && sim_.depth.progress() > 0 &&
           end_of_first_outage(scene_) < scene_.duration &&
           sim_.choices.theme->incidents == &Incidents::failovers;
  }

  bool measure_failover() {
    const Duration end = end_of_first_outage(scene_);
    sim_.failover_meter.emplace(world_.now(), sim_.depth.progress());
    if (!inject_faults(end) || !run_until_just_before(end)) return false;
    scene_.failover = sim_.failover_meter->failover(world_.now());
    sim_.failover_meter.reset();
    if (scene_.failover.count() > 0) plan_again(end);
    return true;
  }

  bool run_with_faults() {
    if (!inject_faults(scene_.duration)) return false;
    if (!sim_.have_faults_ended && !run_until(TimePoint(scene_.duration))) return false;
    if (std::exchange(sim_.have_faults_ended, true)) sim_.end_all_faults();
    return true;
  }

  // Schedules the faults before `end`. The trace has the order in which actions were scheduled, so
  // each is scheduled just before its time. Then a list of the faults gives the same trace.
  // A pause can change the plan and the end.
  bool inject_faults(const Duration& end) {
    while (!sim_.have_faults_ended) {
      const Duration next = armed_ < plan_.size() ? std::min(plan_[armed_].at, end) : end;
      if (const Duration moment = moments_.next(); moment <= next && moment < end) {
        if (!run_until_just_before(moment)) return false;
        if (!sim_.have_faults_ended && !pass_moment()) return false;
        continue;
      }
      if (next == end) return true;
      if (!run_until_just_before(next)) return false;
      if (!sim_.have_faults_ended) sim_.schedule->add(plan_[armed_++]);
    }
    return true;
  }

  bool run_until_just_before(Duration time) {
    const TimePoint before(time - Duration(1));
    return world_.now() > before || world_.run_until(before);
  }

  // Replaces the faults from this time on.
  void plan_again(Duration from) {
    plan_.resize(armed_);
    FaultScene scene = scene_;
    if (sim_.choices.pacing) scene.earliest = from;
    FaultPlan late = late_faults(sim_.plan(std::move(scene)), from, plan_, scene_);
    limit_counts(late, sim_.scenario.profile, plan_);
    std::ranges::move(late, std::back_inserter(plan_));
  }

  // Like `World::run_until`, but passes the branch points and pauses.
  bool run_until(TimePoint until) {
    while (TimePoint(moments_.next()) <= until) {
      const TimePoint before = TimePoint(moments_.next()) - Duration(1);
      sim_.is_interrupted = false;
      if (world_.now() < before &&
          (!world_.run_until(before) || sim_.is_interrupted || world_.now() < before))
        return !world_.failure();
      if (!pass_moment()) return false;
    }
    return world_.run_until(until);
  }

  bool run_until_idle() {
    while (moments_.next_branch() != Duration::max()) {
      if (!run_until(TimePoint(moments_.next_branch()))) return false;
    }
    return world_.run_until_idle();
  }

  bool pass_moment() {
    if (!moments_.is_pause_next()) {
      change_seed(moments_.take_branch());
      return true;
    }
    paused_at_ = moments_.next();
    moments_.take_pause();
    return sim_.guard.without_real_calls([this] { return control_.on_pause(*this); });
  }

  Duration moment() const override { return paused_at_; }
  std::uint64_t events() const override { return world_.trace().count(); }

  bool shares_past_with(const Scenario& other) const override {
    Scenario same = other;
    same.branches = given_.branches;
    if (given_.listed && other.listed && given_.duration && other.duration && given_.hosts == 0) {
      same.listed = given_.listed;
      same.duration = given_.duration;
      if (!shares_past_faults(*other.listed, *other.duration)) return false;
    }
    return same == given_ && moments_.shares_past_with(other.branches, paused_at_);
  }

  bool shares_past_faults(const std::vector<ListedFault>& lines, Duration duration) const {
    if (duration == scene_.duration && lines == sim_.scenario.listed) return true;
    const bool has_other_duration = duration != scene_.duration;
    if (paused_at_ >= std::min(duration, scene_.duration) || sim_.has_shown_faults ||
        (has_other_duration && sim_.has_shown_duration) ||
        !sim_.schedule->allows_phase_end(duration))
      return false;
    FaultScene scene = scene_;
    scene.duration = duration;
    const auto plan = parse_fault_plan(lines, scene);
    // The kernel has known all preemptions from the start.
    const auto past_of = [this](FaultPlan faults) {
      std::erase_if(faults, [this](const Fault& each) {
        return each.at >= paused_at_ && each.kind != FaultKind::preempt;
      });
      return faults;
    };
    return plan && past_of(*plan) == past_of(sim_.listed);
  }

  void continue_as(const Scenario& other, std::span<const Duration> pauses) override {
    Scenario& scenario = sim_.scenario;
    scenario.branches = other.branches;
    moments_.pause_after(paused_at_, pauses);
    if (!other.listed || !other.duration || given_.hosts > 0) return;
    scenario.listed = other.listed;
    scenario.duration = scene_.duration = *other.duration;
    sim_.schedule->set_phase_end(scene_.duration);
    sim_.listed = parse_fault_plan(*other.listed, scene_).value();
    draft_plan();
  }

  void change_seed(Scenario::Branch to) {
    sim_.reseed(to.seed);
    sim_.note(fmt::format("continuing with the random choices of seed {}", to.seed));
    if (sim_.scenario.listed || sim_.phase != RunPhase::faults) return;
    sim_.schedule->cancel();
    plan_again(to.at);
  }

  // Ends the fault phase and waits for the `eventually` conditions.
  bool recover() {
    sim_.set_clocks_right();
    const std::vector<BrokenHost> broken = core_.choose();
    // A host that stays paused could never finish the work in which it is late.
    while (std::ranges::contains(broken, BrokenHost::Way::paused, &BrokenHost::way) &&
           world_.catch_up()) {
      if (!run_until(world_.now())) return false;
    }
    core_.inject(broken);
    if (!sim_.facts.lost_hosts.empty() && !run_until(world_.now() + time_to_meet_loss))
      return false;
    if (sim_.is_logging()) {
      sim_.note(sim_.core ? core_.description()
                          : "all faults healed; checking `eventually` conditions");
    }
    sim_.phase = RunPhase::recovery;
    sim_.depth.faults_ended();
    for (const auto& action : sim_.heal_actions) action();
    const TimePoint start = world_.now() + time_of_pauses(sim_.facts.outage);
    sim_.settled();
    if (sim_.is_catching_up && !run_until(world_.now())) return false;
    while (!sim_.all_met()) {
      const auto* const next = first_due();
      if (!run_until(start + next->within)) return false;
      if (next->met || world_.now() < start + next->within) continue;
      report_missed(*next);
      return false;
    }
    return !world_.failure();
  }

  const Simulation::Impl::Eventually* first_due() const {
    const Simulation::Impl::Eventually* first = nullptr;
    for (const auto& each : sim_.eventuals) {
      if (each.met) continue;
      if (first == nullptr || each.within < first->within) first = &each;
    }
    return first;
  }

  void report_missed(const Simulation::Impl::Eventually& missed) {
    const std::string state = Simulation::Impl::tell(missed.state);
    sim_.fail(missed.name,
              fmt::format("{}{}not met within {} after the faults ended", state,
                          state.empty() ? "" : ": ", format_duration(missed.within)),
              true);
  }

  // An existing program may finish its work after SIGTERM, so it needs the servers until it ends.
  bool stop() {
    sim_.note("stopping all nodes and clients");
    sim_.phase = RunPhase::shutdown;
    core_.heal();
    for (const ProcessId process : sim_.helpers) world_.terminate(process);
    const RunUntil run = [this](TimePoint until) { return run_until(until); };
    sim_.awaited = sim_.processes;
    std::erase_if(sim_.awaited, [this](ProcessId process) {
      return !sim_.output.is_client(process) || !sim_.output.is_existing_program(process);
    });
    if (!stop_awaited(sim_, run)) return false;
    sim_.awaited = sim_.processes;
    if (!stop_awaited(sim_, run)) return false;
    sim_.stopped_at = world_.now();
    return true;
  }

  bool check_leaks() {
    if (!run_until_idle()) return false;
    if (world_.live_connections() > 0) {
      report_leak(
          fmt::format("{} connections are still open in the kernels", world_.live_connections()));
    }
    for (HostId host = 0; host < world_.host_count(); ++host) {
      if (const std::size_t ports = world_.ports_in_use(host); ports > 0) {
        report_leak(fmt::format("{} ports of {} are still in use", ports, world_.host_name(host)));
      }
    }
    if (const std::int64_t frames = frame_pool::live_blocks() - sim_.frames_before; frames != 0) {
      report_leak(fmt::format("{} coroutine frames remain after all programs ended", frames));
    }
    return !world_.failure();
  }

  void report_leak(std::string what) { sim_.fail("no_leak", std::move(what), false); }

  bool check_end() {
    for (const auto& check : sim_.end_checks) {
      std::string complaint = sim_.attempt("the `at_end` check", check.name, check.complaint);
      if (world_.failure()) return false;
      if (!sim_.policy.runs_programs() && !sim_.uncounted.contains(check.name))
        sim_.evidence.evaluated(check.name, 1, 0);
      if (complaint.empty()) continue;
      sim_.fail_check(check.name, std::move(complaint));
      if (world_.failure()) return false;
    }
    return true;
  }

  Simulation::Impl& sim_;
  World& world_;
  // As it was before the seed settled it. After `continue_as`, it is only valid for all but the
  // branch points, the listed faults and the duration.
  const Scenario& given_;
  const RunControl& control_;
  CoreLiveness core_;
  RunMoments moments_;
  Duration paused_at_{0};
  FaultScene scene_;  // with what the run has shown
  FaultPlan plan_;
  std::size_t armed_ = 0;  // the first faults of the plan, which the schedule has
};

RunResult run_built(Simulation::Impl& simulation, const Scenario& given,
                    const RunControl& control) {
  if (simulation.policy.has_user_code()) simulation.guard.start(simulation.world());
  Run run(simulation, given, control);
  try {
    run.all_phases();
  } catch (...) {
    simulation.fail_or_rethrow("an invariant or a callback");
  }
  if (control.plan != nullptr) *control.plan = run.plan_as_lines();
  simulation.guard.stop();
  if (!simulation.world().failure()) {
    if (auto refusal = simulation.guard.take_refusal(simulation.world()))
      simulation.fail("real_socket", std::move(refusal->text), false, refusal->process);
  }
  report_skipped_faults(simulation);
  RunTotals measured = simulation.measure();
  if (const auto& failure = simulation.world().failure(); failure && simulation.is_logging())
    simulation.note(failure_note(*failure));
  if (control.watcher != nullptr && simulation.operations != nullptr)
    control.watcher->performed(*simulation.operations);
  if (simulation.verdict.conclude(simulation.world()))
    simulation.note("this counts as a known failure; it ends the run");
  return simulation.result(std::move(measured));
}

}  // namespace

RunResult run_once(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                   const RunControl& control, piccolo::detail::LastingOutage* outage) {
  const std::int64_t before = frame_pool::live_blocks();
  RunResult result;
  std::shared_ptr<std::optional<FailedAssertion>> assertion;
  std::shared_ptr<std::string> exception;
  {
    Simulation::Impl simulation(world, scenario, seed, control.watcher);
    simulation.facts.outage = outage;
    simulation.facts.only_counts_cases = control.only_counts_cases;
    assertion = simulation.trap.first;
    exception = simulation.late_exception;
    if (const auto complaint = simulation.build()) throw std::invalid_argument(*complaint);
    result = run_built(simulation, scenario, control);
  }
  if (result.violation || result.totals.runs_ended_by_known > 0 ||
      control.until != RunEnd::shutdown)
    return result;
  const auto fail = [&result](Failure::Origin origin, std::string_view name, std::string message) {
    result.violation =
        violation_of(origin, std::string(name), std::move(message), result.totals.virtual_time);
    result.violation->failure.is_after_recovery = true;
  };
  if (*assertion) {  // a mock checks its expectations when it is destroyed
    fail(Failure::Origin::assertion, assertion_invariant, (*assertion)->text());
    result.violation->cause = (*assertion)->cause();
  } else if (!exception->empty()) {
    fail(Failure::Origin::exception, "exception", *exception);
  } else if (const std::int64_t left = frame_pool::live_blocks() - before; left != 0) {
    fail(Failure::Origin::check, "no_leak",
         fmt::format("{} coroutine frames outlived the world", left));
  }
  return result;
}

}  // namespace piccolo::sim
