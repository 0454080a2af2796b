#include "command/single_run.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <iostream>
#include <optional>
#include <utility>

#include "command/breakpoint.hpp"
#include "command/campaign_identity.hpp"
#include "command/command_line.hpp"
#include "command/crash_guard.hpp"
#include "command/repro_verdict.hpp"
#include "command/seed_flags.hpp"
#include "command/stepper.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/log_printer.hpp"
#include "results/failure_text.hpp"
#include "results/simulator_limits.hpp"
#include "run/choice_lines.hpp"
#include "run/failure.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/run_policy.hpp"
#include "scenario/traits_of.hpp"
#include "workers/perform.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {

namespace {

std::optional<std::string> line_of_input() {
  std::string line;
  if (!std::getline(std::cin, line)) return std::nullopt;
  return line;
}

void print_at_once(std::string_view text) {
  print(text);
  static_cast<void>(std::fflush(stdout));
}

}  // namespace

Duration parse_seed_timeout(std::string_view text) {
  return text == "none" ? Duration(0) : parse_budget("--seed-timeout", text);
}

void add_output_flags(args::Command& command, SingleRunFlags& flags) {
  command.add_flag("--json", flags.json, "Print the result as JSON");
  add_verbose_flag(command, flags.verbose);
  add_report_flag(command, flags);
  add_no_fork_flag(command, flags.no_fork);
}

CampaignHead head_of(const std::string& called, const ChosenWorld& chosen, const SeedRange& seeds,
                     bool strict) {
  CampaignHead head;
  head.program = called;
  head.world = chosen.world->name;
  head.flags = chosen.flags;
  head.faults = enabled_faults(chosen.scenario);
  head.demanded = demanded_faults(*chosen.world, chosen.scenario);
  head.ruled_out = faults_ruled_out(chosen.scenario);
  head.seeds = seeds;
  head.strict = strict;
  const bool runs_programs = policy_of(*chosen.world).runs_programs();
  head.has_default_faults = !runs_programs && !chosen.has_chosen_faults;
  head.has_optional_faults = runs_programs || head.has_default_faults;
  head.control_option = chosen.control_option;
  head.subject = subject_of(chosen);
  head.known = chosen.scenario.known;
  return head;
}

namespace {

std::optional<NearbyOptions> search_of(const SingleRunFlags& flags) {
  NearbyOptions options{
      .is_brief = !flags.as_test, .jobs = parse_jobs("0"), .fork = !flags.no_fork};
  if (flags.nearby_runs) {
    options.runs = number_in(*flags.nearby_runs, 10);
    if (!options.runs) {
      throw UsageError(fmt::format("--nearby-runs: `{}` is not valid; use a number, or 0 for none",
                                   one_line(*flags.nearby_runs)));
    }
  }
  // Tools that read the output want this one run.
  const bool is_for_tool = flags.json || flags.quiet || flags.log.break_at;
  if (flags.nearby || (is_for_tool && !flags.as_test && !flags.nearby_runs)) return std::nullopt;
  return options;
}

// Prints the result, and what it says about a repro file. Returns the exit code.
int finish_run(const SingleRunFlags& flags, const ChosenWorld& chosen, const CampaignHead& head,
               const RunResult& run) {
  const auto& repro = chosen.scenario.repro;
  std::optional<ReproVerdict> verdict;
  const bool is_judged = repro && repro->seed == run.seed && !is_unfinished(run);
  const std::optional<NearbyOptions> search = is_judged ? search_of(flags) : std::nullopt;
  CampaignHead own_run = head;
  if (search) own_run.demanded = FaultSet::none();  // the verdict judges the faults of all runs
  if (!flags.json && !flags.quiet) print_at_once(text_of_run(own_run, run));
  if (is_judged) verdict = judge_repro(head, chosen, run, search, flags.as_test);
  if (flags.json && !flags.quiet) print(json_of_run(head, run, verdict ? &*verdict : nullptr));
  if (!verdict) return exit_code_of_run(head, run);
  if (!flags.json && !flags.quiet) {
    print(verdict->text);
  } else if (flags.as_test) {
    print_aside(verdict->text);
  }
  return verdict->exit_code;
}

int step_through(const CampaignHead& head, const ChosenWorld& chosen, std::uint64_t seed,
                 const LogOptions& options) {
  Stepper stepper(options, &print_at_once, &line_of_input);
  const RunResult run = perform_run({*chosen.world, chosen.scenario}, seed, {&stepper});
  if (stepper.quit()) return exit_passed;
  print(text_of_run(head, run));
  return exit_code_of_run(head, run);
}

RunResult run_with_log(const ChosenWorld& chosen, std::uint64_t seed, const LogOptions& options,
                       std::optional<BreakAt> break_at) {
  const auto sink = [](std::string_view line) { print(std::string(line) + "\n"); };
  const auto run = [&](RunObserver& observer) {
    return perform_run({*chosen.world, chosen.scenario}, seed, {&observer});
  };
  if (!break_at) {
    LogPrinter printer(sink, options);
    return run(printer);
  }
  Breakpoint breakpoint(sink, options, break_at->event, run);
  RunResult result = run(breakpoint);
  if (!break_at->event && !result.violation)
    throw UsageError("--break: the run has no failure; use a failing seed, or an event number");
  if (break_at->event && breakpoint.last_event() < *break_at->event) {
    throw UsageError(fmt::format("--break: the run has no event {}; the last one is {}",
                                 *break_at->event, breakpoint.last_event()));
  }
  return result;
}

void check_follow(const SingleRunFlags& flags) {
  if (!flags.follow) return;
  if (flags.follow->empty())
    throw UsageError("--follow: the text is empty; give a value, such as the id of an order");
  if (flags.log.step || flags.log.break_at)
    throw UsageError("--follow prints a path in place of the log; omit --step and --break");
}

RunResult run_here(const ChosenWorld& chosen, RunRequest request) {
  return Runner({*chosen.world, chosen.scenario}, {.fork = false}).run(std::move(request)).result;
}

// The path is that of --follow, or else of a value in the failure.
std::pair<RunResult, std::optional<ValuePath>> run_and_follow(const SingleRunFlags& flags,
                                                              const ChosenWorld& chosen,
                                                              std::uint64_t seed,
                                                              const LogOptions& options) {
  if (flags.follow) {
    FollowedRun followed = follow_text({*chosen.world, chosen.scenario}, seed, *flags.follow);
    return {std::move(followed.result), std::move(followed.path)};
  }
  RunResult run = flags.json || flags.quiet
                      ? perform_run({*chosen.world, chosen.scenario}, seed)
                      : run_with_log(chosen, seed, options, flags.log.break_at);
  if (!run.violation || flags.quiet || flags.log.break_at) return {std::move(run), std::nullopt};
  Observations wants = Observations::path_of(*run.violation);
  if (!wants.has_path()) return {std::move(run), std::nullopt};
  const std::optional<Violation> again =
      run_here(chosen, {.seed = seed, .wants = std::move(wants)}).violation;
  return {std::move(run), again ? again->failure.path : std::nullopt};
}

}  // namespace

int run_single(const std::string& called, const SingleRunFlags& flags,
               std::span<const WorldDescription> worlds, std::uint64_t seed, bool strict) {
  const ChosenWorld chosen = choose_world_to_run(flags, worlds);
  CampaignHead head = head_of(called, chosen, SeedRange{seed, seed}, strict);
  head.verbose = flags.verbose;
  LogOptions options = log_options(flags.log, chosen, seed);
  options.is_exact = flags.verbose;
  const bool silent = flags.json || flags.quiet;
  if (silent && (flags.log.step || flags.log.break_at)) {
    throw UsageError("--step and --break print to standard output; omit --json and `-`");
  }
  check_follow(flags);
  check_report(flags);
  static_cast<void>(search_of(flags));  // a wrong option is an error before the run
  // If the run crashes, its log must already be printed, even to a pipe.
  if (!silent) static_cast<void>(std::setvbuf(stdout, nullptr, _IOLBF, BUFSIZ));
  if (flags.verbose && !silent)
    print(choices_text(choice_lines(*chosen.world, chosen.scenario, seed)));
  if (flags.log.step) return step_through(head, chosen, seed, options);
  auto [run, path] = run_and_follow(flags, chosen, seed, options);
  if (path) run.value_path = path_text(*path);
  head.warnings = chosen.warnings;
  if (silent) print_aside(head.warnings);
  fail_test_for(run);
  if (flags.quiet && is_unfinished(run)) print_aside(text_of_run(head, run));
  if (flags.quiet) return finish_run(flags, chosen, head, run);
  try_real_file_systems(run, {*chosen.world, chosen.scenario}, nullptr);
  const int exit_code = finish_run(flags, chosen, head, run);
  write_run_page(flags, head, chosen, seed, options.level, path);
  return exit_code;
}

namespace {

// Repeats the run in a worker process, as in a campaign, to get all details of the crash.
RunResult crash_of(const ChosenWorld& chosen, std::uint64_t seed, int status) {
  if (auto limit = limit_behind_status(status)) return unfinished_run(seed, std::move(*limit));
  Runner runner({*chosen.world, chosen.scenario}, {.patience = Duration(0)});
  RunResult run = runner.run({.seed = seed, .wants = {.explanation = true}}).result;
  if (run.violation || run.totals.runs_ended_by_known > 0) return run;
  run.violation =
      violation_of(Failure::Origin::worker_crash, "crash",
                   cause_of_death(status) + ", but not when the seed was run again", Duration(0));
  describe_failure(run);
  return run;
}

// The result of the seed if it reaches the limit before `command` ends. That process also prints a
// log, waits for its reader and repeats the run, so its own time says little. A worker therefore
// runs the seed beside it, as in a campaign. Most commands end before that worker is needed.
std::optional<RunResult> run_at_limit(const SingleRunFlags& flags,
                                      std::span<const WorldDescription> worlds, std::uint64_t seed,
                                      Duration limit, os::ChildProcess& command) {
  constexpr int parts_of_limit = 10;
  if (command.ends_within(std::chrono::ceil<std::chrono::milliseconds>(limit / parts_of_limit)))
    return std::nullopt;
  const ChosenWorld chosen = choose_world_to_run(flags, worlds);
  Runner runner({*chosen.world, chosen.scenario}, {.patience = limit, .ends_slow_runs = true});
  std::optional<RunReply> reply = runner.run_while({.seed = seed, .wants = {.explanation = true}},
                                                   [&command] { return !command.has_ended(); });
  if (!reply || !reply->result.violation || command.has_ended()) return std::nullopt;
  const bool hangs = is_from(*reply->result.violation, Failure::Origin::worker_hang);
  if (!hangs && !is_unfinished(reply->result)) return std::nullopt;
  return std::move(reply->result);
}

}  // namespace

int run_guarded(const std::string& called, const SingleRunFlags& flags,
                std::span<const WorldDescription> worlds, std::uint64_t seed,
                const std::function<int()>& run) {
  const Duration limit = parse_seed_timeout(flags.seed_timeout.value_or("none"));
  std::optional<RunResult> at_limit;
  const CrashGuard guard(!flags.no_fork && !flags.log.break_at, [&](os::ChildProcess& command) {
    if (limit > Duration(0) && !flags.log.step)
      at_limit = run_at_limit(flags, worlds, seed, limit, command);
    return at_limit.has_value();
  });
  if (!guard.crashed()) return run();
  const ChosenWorld chosen = choose_world_to_run(flags, worlds);
  const CampaignHead head = head_of(called, chosen, SeedRange{seed, seed}, false);
  const RunResult crash = at_limit ? *at_limit : crash_of(chosen, seed, guard.status());
  if (flags.quiet) print_aside(flags.json ? json_of_run(head, crash) : text_of_run(head, crash));
  return finish_run(flags, chosen, head, crash);
}

}  // namespace piccolo::sim
