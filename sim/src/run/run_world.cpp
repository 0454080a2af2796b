#include "piccolo/sim/run_world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <stdexcept>

#include "faults/fault_limits.hpp"
#include "faults/late_faults.hpp"
#include "piccolo/core/frame_pool.hpp"
#include "run/core_liveness.hpp"
#include "run/earliest_fault.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/run_preemptions.hpp"
#include "run/simulation_impl.hpp"
#include "run/skipped_faults.hpp"

namespace piccolo::sim {
namespace {

// The phases of a run. Each returns true if nothing failed.
class Run {
 public:
  Run(Simulation::Impl& simulation, const std::optional<Reseed>& reseed)
      : sim_(simulation),
        world_(simulation.world()),
        core_(simulation),
        reseed_(reseed),
        seed_(simulation.seed) {}

  bool all_phases() {
    return begin() && inject_faults() && recover() && stop() && check_end() && check_leaks();
  }

  // The phases before the faults.
  bool begin() {
    piccolo::detail::Preemptions::of(world_).explains =
        sim_.watcher == nullptr || sim_.watcher->wants_explanation();
    plan_preemptions(world_, sim_.scenario, sim_.listed, sim_.scene(),
                     sim_.is_logging() ? sim_.watcher : nullptr);
    if (sim_.set_up && !set_up()) return false;
    sim_.phase = RunPhase::faults;
    for (const ProcessId process : sim_.processes) world_.start(process);
    if (sim_.is_logging()) sim_.watcher->started(sim_.scene());
    sim_.schedules.emplace_back(world_, FaultPlan(), sim_.scene(), &sim_, &sim_.resolver);
    return wait_for_work();
  }
  Duration earliest() const noexcept { return earliest_; }

 private:
  bool set_up() {
    const Simulation::Impl::SetUp& phase = *sim_.set_up;
    sim_.phase = RunPhase::setup;
    sim_.note("setup begins; time stays at 0 until it finishes");
    world_.at(TimePoint(), phase.begin);
    const Duration took = world_.run_set_up(phase.within);
    if (!world_.failure() && !phase.is_done()) sim_.reject(Simulation::Impl::tell(phase.state));
    if (world_.failure()) {
      if (sim_.is_logging()) sim_.watcher->started(sim_.scene());
      return false;
    }
    if (sim_.is_logging()) sim_.note(fmt::format("setup finished after {}", format_duration(took)));
    return true;
  }

  // Until the system works, but for at most a third of the fault phase.
  bool wait_for_work() {
    if (!sim_.faults_wait() || sim_.is_working()) return true;
    const TimePoint latest(*sim_.scenario.duration / 3);
    sim_.phase = RunPhase::warm_up;
    while (world_.now() < latest && !sim_.is_working()) {
      if (!run_until(latest)) return false;
    }
    sim_.phase = RunPhase::faults;
    earliest_ = world_.now().time_since_epoch() + Duration(1);
    sim_.note(sim_.is_working() ? "the system is up; faults can begin"
                                : "the system is not up yet, but faults can begin");
    return true;
  }

  // The trace has the order in which actions were scheduled. So that a listed plan gives the same
  // trace as a random one that had to wait, each is scheduled just before its first fault.
  bool inject_faults() {
    FaultPlan plan = sim_.plan(seed_, earliest_);
    std::erase_if(plan, [](const Fault& each) { return each.kind == FaultKind::preempt; });
    if (sim_.is_logging()) sim_.watcher->planned(plan, sim_.scene());
    if (reseed_) plan_ = plan;
    const TimePoint before((plan.empty() ? Duration(0) : plan.front().at) - Duration(1));
    if (world_.now() <= before && !run_until(before)) return false;
    sim_.schedules.front().arm(std::move(plan));
    return run_until(TimePoint(*sim_.scenario.duration));
  }

  // Like `World::run_until`, but changes the seed at the requested time.
  bool run_until(TimePoint until) {
    if (!reseed_ || TimePoint(reseed_->at) > until) return world_.run_until(until);
    const TimePoint before = TimePoint(reseed_->at) - Duration(1);
    if (world_.now() < before) {
      // `interrupt` can stop the world earlier.
      if (!world_.run_until(before) || world_.now() < before) return !world_.failure();
    }
    change_seed(*reseed_);
    reseed_.reset();
    return world_.run_until(until);
  }

  bool run_until_idle() {
    if (reseed_ && !run_until(TimePoint(reseed_->at))) return false;
    return world_.run_until_idle();
  }

  // The canceled faults stay scheduled, so that earlier events keep their order.
  void change_seed(const Reseed& to) {
    world_.reseed(to.seed);
    sim_.note(fmt::format("continuing with the random choices of seed {}", to.seed));
    seed_ = to.seed;
    if (sim_.scenario.listed || sim_.phase == RunPhase::warm_up) return;
    sim_.schedules.back().cancel();
    const FaultPlan begun = begun_before(plan_, to.at);
    FaultPlan late = late_faults(sim_.plan(to.seed, earliest_), to.at, begun, sim_.scene());
    limit_counts(late, sim_.scenario.profile, begun);
    sim_.schedules.emplace_back(world_, std::move(late), sim_.scene(), &sim_, &sim_.resolver);
  }

  // Ends the fault phase and waits for the `eventually` conditions.
  bool recover() {
    core_.inject(core_.choose());
    if (sim_.is_logging()) {
      sim_.note(sim_.core ? core_.description()
                          : "all faults healed; checking `eventually` conditions");
    }
    sim_.phase = RunPhase::recovery;
    sim_.depth.faults_ended();
    for (const auto& action : sim_.heal_actions) action();
    const TimePoint start = world_.now();
    sim_.settled();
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
    sim_.awaited = sim_.processes;
    std::erase_if(sim_.awaited, [this](ProcessId process) {
      return process < sim_.nodes || !sim_.output.is_existing_program(process);
    });
    if (!stop_awaited()) return false;
    sim_.awaited = sim_.processes;
    if (!stop_awaited()) return false;
    sim_.stopped_at = world_.now();
    return true;
  }

  bool stop_awaited() {
    using std::chrono::seconds;
    for (const ProcessId process : sim_.awaited) {
      if (sim_.stop_timeouts.contains(process)) sim_.stop(process);
      if (!sim_.stopping.contains(process)) world_.stop(process);
    }
    const TimePoint start = world_.now();
    const std::optional<Duration>& chosen = sim_.scenario.stop_timeout;
    if (!wait_for_programs(start + chosen.value_or(sim_.stop_patience.value_or(seconds(1)))) ||
        !check_stopped())
      return false;
    if (!wait_for_programs(start + chosen.value_or(seconds(10)))) return false;
    for (const ProcessId process : sim_.awaited) {
      if (!sim_.stopping.contains(process)) sim_.kill_unstopped(process);
    }
    for (const auto& [process, timeout] : sim_.stop_timeouts) {
      if (!wait_for_programs(start + timeout)) return false;
    }
    return !world_.failure();
  }

  // The simulation interrupts the world when the last program ends.
  bool wait_for_programs(TimePoint until) {
    while (sim_.is_awaiting_programs()) {
      if (!run_until(until)) return false;
      if (world_.now() >= until) break;
    }
    return true;
  }

  // Existing programs may take longer, unless the world has set a time.
  bool check_stopped() {
    for (const ProcessId process : sim_.awaited) {
      if (!world_.running(process)) continue;
      if (!sim_.stop_patience && sim_.output.is_existing_program(process)) continue;
      sim_.fail("clean_stop",
                fmt::format("{} did not stop when asked to\n{}", world_.process_name(process),
                            world_.task_tree()),
                true);
      return false;
    }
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
      std::string complaint = check.complaint();
      // The checks of printed lines count their evaluations themselves.
      if (!sim_.policy.has_opaque_programs && !check.name.starts_with('@'))
        sim_.evidence.evaluated(check.name, 1, 0);
      if (complaint.empty()) continue;
      sim_.fail_check(check.name, std::move(complaint));
      if (world_.failure()) return false;
    }
    return true;
  }

  Simulation::Impl& sim_;
  World& world_;
  CoreLiveness core_;
  std::optional<Reseed> reseed_;  // empty after it was applied
  FaultPlan plan_;                // of the first seed; only set if the run is reseeded
  std::uint64_t seed_;            // of the faults
  Duration earliest_{0};          // as in `FaultScene`
};

RunResult run_phases(Simulation::Impl& simulation, RunObserver* watcher,
                     const std::optional<Reseed>& reseed) {
  if (const auto complaint = simulation.build()) throw std::invalid_argument(*complaint);
  try {
    Run(simulation, reseed).all_phases();
  } catch (...) {
    simulation.fail_or_rethrow("an invariant or a callback");
  }
  report_skipped_faults(simulation);
  if (const auto& failure = simulation.world().failure(); failure && simulation.is_logging())
    simulation.note(failure_note(*failure));
  if (watcher != nullptr && simulation.operations != nullptr)
    watcher->performed(*simulation.operations);
  if (simulation.verdict.conclude(simulation.world()))
    simulation.note("this counts as a known failure; it ends the run");
  return simulation.result();
}

}  // namespace

Duration earliest_fault(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                        RunObserver* watcher) {
  Simulation::Impl simulation(world, scenario, seed, watcher);
  if (const auto complaint = simulation.build()) throw std::invalid_argument(*complaint);
  Run run(simulation, std::nullopt);
  try {
    if (run.begin()) return run.earliest();
  } catch (...) {
    simulation.fail_or_rethrow("an invariant or a callback");
  }
  return *simulation.scenario.duration;
}

RunResult run_world(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                    RunObserver* watcher, const std::optional<Reseed>& reseed) {
  const std::int64_t before = frame_pool::live_blocks();
  RunResult result;
  std::shared_ptr<std::optional<FailedAssertion>> assertion;
  {
    Simulation::Impl simulation(world, scenario, seed, watcher);
    assertion = simulation.trap.first;
    result = run_phases(simulation, watcher, reseed);
  }
  // A mock checks its expectations when it is destroyed.
  if (*assertion && !result.violation && result.totals.runs_ended_by_known == 0) {
    result.violation = Violation{std::string(assertion_invariant), (*assertion)->text(),
                                 result.totals.virtual_time, false, (*assertion)->cause()};
  }
  const std::int64_t left = frame_pool::live_blocks() - before;
  if (left != 0 && !result.violation && result.totals.runs_ended_by_known == 0) {
    result.violation =
        Violation{"no_leak", fmt::format("{} coroutine frames outlived the world", left),
                  result.totals.virtual_time, false};
  }
  return result;
}

}  // namespace piccolo::sim
