#include "workers/perform.hpp"

#include <algorithm>
#include <memory>
#include <stdexcept>
#include <utility>

#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "results/failure_text.hpp"
#include "results/simulator_limits.hpp"
#include "run/choice_lines.hpp"
#include "run/failure.hpp"
#include "run/repro_invariant.hpp"
#include "run/run_preemptions.hpp"
#include "trace/observers.hpp"
#include "trace/recorder.hpp"
#include "workers/determinism_check.hpp"

namespace piccolo::sim {
namespace {

void add_branch(Scenario& scenario, Scenario::Branch branch) {
  auto& all = scenario.branches;
  all.insert(std::ranges::upper_bound(all, branch.at, {}, &Scenario::Branch::at), branch);
}

class Performance {
 public:
  Performance(const RunRequest& request, const RunSubject& subject, const RunHooks& hooks)
      : request_(request),
        subject_(subject),
        hooks_(hooks),
        own_scenario_(scenario_of(request, subject)),
        scenario_(own_scenario_ ? *own_scenario_ : subject.scenario) {}

  RunReply run() && {
    const Observations& wants = request_.wants;
    if (wants.choices) return {.choices = choice_lines(subject_.world, scenario_, request_.seed)};
    hooks_.watch.explain(wants.explanation);
    PrintedLines output;
    const bool is_compared = request_.check.in_same_process || request_.check.in_new_process;
    hooks_.watch.begin(is_compared ? &output : nullptr);
    RunResult& result = reply_.result;
    if (wants.log || wants.evidence || wants.has_path()) {
      observe();
    } else {
      RunControl control{&hooks_.watch, request_.until, wants.moments};
      if (wants.plan) control.plan = &reply_.plan;
      if (hooks_.on_pause && request_.can_use_checkpoints()) {
        control.on_pause = hooks_.on_pause;
        control.pauses = request_.checkpoints;
      }
      result = perform_run({subject_.world, scenario_}, request_.seed, control);
    }
    if (!is_unfinished(result) && (is_compared || request_.check.earlier)) {
      check_determinism(result, output, request_.check,
                        {subject_.world, scenario_, subject_.campaign}, hooks_.watch);
      check_inputs_of(result);
    }
    if (wants.explanation)
      try_real_file_systems(result, {subject_.world, scenario_}, &hooks_.watch);
    if (wants.explanation) finish_passes(result);
    if (evidence_) reply_.remarks = evidence_->save(std::move(recording_), result);
    return std::move(reply_);
  }

 private:
  // One careless test would otherwise keep all seeds of a sweep from their later passes. The seed
  // runs again as it would if its failures were known.
  void finish_passes(RunResult& failed) {
    if (!failed.violation || !failed.violation->failure.suite.has_passes_left ||
        subject_.campaign == nullptr || subject_.campaign->failures_max == 1)
      return;
    hooks_.watch.begin();
    RunTotals all =
        run_once(subject_.world, scenario_, request_.seed,
                 {.watcher = &hooks_.watch, .until = RunEnd::final_plan, .only_counts_cases = true},
                 nullptr)
            .totals;
    for (RunTotals::Case& each : all.cases)
      each.failed_runs = std::min<std::uint64_t>(each.failed_runs, 1);
    failed.totals.cases = std::move(all.cases);
    failed.totals.sweeps = std::move(all.sweeps);
  }

  void observe() {
    const Observations& wants = request_.wants;
    hooks_.watch.begin_unwatched();  // decoding is slow
    Observers observers(hooks_.watch);
    LogPrinter printer(
        [this, &printer](std::string_view text) {
          PrintedLine line{printer.now().time_since_epoch(), std::string(text)};
          hooks_.log ? hooks_.log(std::move(line)) : reply_.log.push_back(std::move(line));
        },
        LogLevel::debug);
    if (wants.log) observers.add(printer);
    Recorder recorder(recording_, LogLevel::debug, {});
    if (wants.evidence) {
      recording_ = empty_recording(subject_.world, scenario_, LogLevel::debug);
      observers.add(recorder, &recorder);
      observers.add(evidence_.emplace(*wants.evidence));
    }
    const std::unique_ptr<ValueFollower> follower = follower_of(wants.value, wants.words);
    if (wants.has_path()) observers.add(*follower, follower.get());
    RunResult& result = reply_.result =
        perform_run({subject_.world, scenario_}, request_.seed, {.watcher = &observers});
    if (!wants.has_path() || !result.violation || result.violation->value != wants.value) return;
    result.violation->failure.path = follower->path(
        {.is_shrunk = is_shrunk_failure(scenario_, request_.seed, *result.violation)});
    describe_failure(result);
  }

  const RunRequest& request_;
  const RunSubject& subject_;
  const RunHooks& hooks_;
  const std::optional<Scenario> own_scenario_;
  const Scenario& scenario_;
  RunReply reply_;
  Recording recording_;
  std::optional<Evidence> evidence_;
};

}  // namespace

std::optional<Scenario> scenario_of(const RunRequest& request, const RunSubject& subject) {
  if (request.scenario.empty() && request.branches.empty() && !request.is_without_faults &&
      request.dropped_families == 0)
    return std::nullopt;
  Scenario scenario = subject.scenario;
  if (!request.scenario.empty()) {
    auto loaded = parse_scenario(request.scenario, "scenario", {&subject.world, 1});
    if (!loaded) throw std::invalid_argument(loaded.error());
    loaded->scenario.programs = std::move(scenario.programs);
    scenario = std::move(loaded->scenario);
  }
  for (const Scenario::Branch& each : request.branches) add_branch(scenario, each);
  scenario.dropped_families = request.dropped_families;
  if (!request.is_without_faults) return scenario;
  scenario = settled(subject.world, std::move(scenario), request.seed);
  scenario.listed.emplace();
  turn_off_random_preemptions(scenario);
  scenario.broken.clear();
  scenario.heal = Heal::all;
  return scenario;
}

void try_real_file_systems(RunResult& run, const RunSubject& subject, RunWatch* watch) {
  if (!run.violation || is_unfinished(run) || run.posix_only_losses.empty()) return;
  Scenario on_linux = subject.scenario;
  on_linux.file_system = FileSystem::ext4_xfs;
  if (watch != nullptr) watch->begin();
  const RunResult control = perform_run({subject.world, on_linux}, run.seed, {watch});
  run.violation->failure.needs_strict_posix =
      !is_unfinished(control) &&
      !(control.violation && is_same_failure(*control.violation, *run.violation));
  describe_failure(run);
}

void check_inputs_of(const RunResult& run) {
  const os::FrozenTree* const tree = run.violation ? os::current_frozen_tree() : nullptr;
  if (tree != nullptr) tree->check_copies();
}

RunReply perform(const RunRequest& request, const RunSubject& subject, const RunHooks& hooks) {
  try {
    return Performance(request, subject, hooks).run();
  } catch (const std::exception& error) {
    auto limit = limit_behind(error);
    if (!limit) throw;
    return {unfinished_run(request.seed, std::move(*limit))};
  }
}

RunResult perform_run(const RunSubject& subject, std::uint64_t seed, const RunControl& control) {
  RunResult result = run_phases(subject.world, subject.scenario, seed, control);
  check_inputs_of(result);
  describe_failure(result);
  // A repro file that was written for the limit on iterations keeps its meaning.
  const auto& repro = subject.scenario.repro;
  const bool is_endless =
      result.violation && is_from(*result.violation, Failure::Origin::iteration_limit);
  if (is_endless && repro && repro->invariant == result.violation->invariant) return result;
  return with_limits_recognised(std::move(result));
}

Recording record_run(const RunSubject& subject, std::uint64_t seed, LogLevel level,
                     const RecordLimits& limits) {
  Recording recording = empty_recording(subject.world, subject.scenario, level);
  Recorder recorder(recording, level, limits);
  recording.result = perform_run(subject, seed, {&recorder});
  return recording;
}

RunResult run_world(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                    RunObserver* watcher, const std::optional<Reseed>& reseed) {
  std::optional<Scenario> branched;
  if (reseed) add_branch(branched.emplace(scenario), {reseed->at, reseed->seed});
  RunResult result = run_phases(world, branched ? *branched : scenario, seed, {.watcher = watcher});
  describe_failure(result);
  return result;
}

Recording record_world(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                       LogLevel level, const RecordLimits& limits) {
  Recording recording = empty_recording(world, scenario, level);
  Recorder recorder(recording, level, limits);
  recording.result = run_world(world, scenario, seed, &recorder);
  return recording;
}

FollowedRun follow_text(const RunSubject& subject, std::uint64_t seed, const std::string& text) {
  const std::unique_ptr<ValueFollower> follower = follower_of(text);
  RunResult result = perform_run(subject, seed, {follower.get()});
  const bool is_shrunk =
      result.violation && is_shrunk_failure(subject.scenario, seed, *result.violation);
  ValuePath path = follower->path({PathOptions::steps_on_request, is_shrunk}).value();
  return {std::move(result), std::move(path)};
}

}  // namespace piccolo::sim
