// sim: runs a campaign, or one seed and prints its log.

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <utility>

#include "command/campaign_identity.hpp"
#include "command/command_extension.hpp"
#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/interruption.hpp"
#include "command/new_process.hpp"
#include "command/out/out_directory.hpp"
#include "command/progress.hpp"
#include "command/seed_flags.hpp"
#include "command/single_run.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/recording.hpp"
#include "results/campaign_log.hpp"
#include "results/lost_output.hpp"
#include "results/verdict.hpp"
#include "results/whole_file.hpp"
#include "run/world_extension.hpp"
#include "scenario/traits_of.hpp"
#include "search/cause_search.hpp"
#include "search/run_seeds.hpp"
#include "search/sweep_seeds.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {
namespace {

constexpr std::uint64_t failures_max_default = 10;

struct SimFlags : SingleRunFlags {
  std::string seed;
  std::string seeds = "1..100";
  std::optional<std::string> seed_from;
  std::string jobs = "0";
  std::optional<std::string> shard;
  std::optional<std::string> time_budget;
  std::optional<std::string> failures_max;
  bool keep_going = false;
  std::optional<std::string> check;
  std::string patience = "60s";
  bool strict = false;
  std::optional<std::string> jsonl;
  std::optional<std::string> junit;
  std::optional<std::string> out;
  std::string shrink_budget = "60s";
  bool is_in_test = false;
  bool finishes_sweep = false;
  bool has_seeds = false;  // the command line has `--seeds`
};

SeedRange seeds_of(const SimFlags& flags) {
  const SeedRange seeds = parse_seeds(flags.seeds);
  return flags.seed_from ? seeds_from_commit(*flags.seed_from, seeds) : seeds;
}

// By default, shards run all seeds, because `merge` needs the failures of all seeds.
std::uint64_t failures_max_of(const SimFlags& flags, const Shard& shard) {
  if (flags.failures_max) return parse_failures_max(*flags.failures_max);
  return flags.keep_going || shard.count > 1 ? 0 : failures_max_default;
}

CampaignOptions campaign_of(const SimFlags& flags) {
  CampaignOptions options;
  options.seeds = seeds_of(flags);
  const ChosenShard chosen = choose_shard(flags.shard);
  options.shard = chosen.shard;
  if (chosen.shard.count > 1) {
    const std::string line = fmt::format("shard {} of {} ({})\n", chosen.shard.index + 1,
                                         chosen.shard.count, chosen.origin);
    static_cast<void>(std::fputs(line.c_str(), stderr));
  }
  constexpr std::uint64_t seeds_of_any_sweep = 1'000'000'000'000;
  if (flags.finishes_sweep && !flags.has_seeds && options.shard.count == 1)
    options.seeds.last += std::min(seeds_of_any_sweep, UINT64_MAX - options.seeds.last);
  options.jobs = parse_jobs(flags.jobs);
  options.failures_max = failures_max_of(flags, options.shard);
  if (flags.time_budget) options.time_budget = parse_budget("--time-budget", *flags.time_budget);
  options.check_ppm = parse_check_share(flags.check.value_or("1%"));
  options.fork = !flags.no_fork;
  options.seed_patience = parse_seed_timeout(flags.patience);
  return options;
}

// Other tools take a single number as a count.
std::string note_on_single_seed(const SimFlags& flags) {
  const SeedRange seeds = parse_seeds(flags.seeds);
  if (flags.seeds.contains("..") || seeds.first < 2) return {};
  return fmt::format("warning: `--seeds {0}` runs only one seed; `--seeds 1..{0}` runs {1} seeds\n",
                     flags.seeds, grouped(seeds.first));
}

// The message comes last, where the reader looks first.
[[noreturn]] void throw_wrong_setup(const CampaignHead& head, const RunResult& run,
                                    bool with_details) {
  static_cast<void>(std::fflush(stdout));
  const std::string& detail = run.violation->full_text();
  const std::string why = run.violation->headline();
  const std::size_t end = why.size();
  if (run.is_precondition) {
    throw UsageError(
        fmt::format("`{}` fails even without faults: {}", run.violation->invariant, why));
  }
  if (with_details) {
    if (end < detail.size()) print_aside(printable_lines(detail.substr(end + 1)) + "\n");
    print_aside(fmt::format("full log: {} replay {}{}{}\n", head.program, run.seed,
                            head.flags.empty() ? "" : " ", head.flags));
  }
  throw UsageError(why);
}

ShrinkOptions shrinking_of(const SimFlags& flags) {
  ShrinkOptions options;
  options.jobs = parse_jobs(flags.jobs);
  options.fork = !flags.no_fork;
  options.time_budget = parse_budget("--shrink-budget", flags.shrink_budget);
  return options;
}

std::optional<OutDirectory> out_of(const std::string& called, const SimFlags& flags,
                                   const ChosenWorld& chosen) {
  static_cast<void>(shrinking_of(flags));
  if (!flags.out) return std::nullopt;
  return OutDirectory(*flags.out, called, chosen, flags.json ? &print_aside : &print);
}

// If the group has several causes, the most ordinary one is shrunk first, and the others are tried
// next.
FailureGroup by_its_causes(FailureGroup group, const Report& report) {
  std::vector<RunResult> runs;
  for (const FailureCause& each : report.causes) {
    if (each.group == group.signature) runs.push_back(each.run);
  }
  if (runs.size() < 2) return group;
  group.quickest = runs.front();
  group.examples.insert(group.examples.begin(), runs.begin() + 1, runs.end());
  return group;
}

// After an interruption, the runs are saved without shrinking. Returns the line with the next
// command.
std::string save_groups(const OutDirectory& out, const SimFlags& flags, const Report& report) {
  const CampaignResult& result = report.result;
  static_cast<void>(std::fflush(stdout));
  const Interruption interruption;
  const std::atomic<bool> always{true};
  ShrinkOptions options = shrinking_of(flags);
  options.interrupted = result.end == CampaignEnd::interrupted ? &always : &interruption.flag();
  std::string next;
  for (const FailureGroup& group : result.groups) {
    try {
      const std::string replay =
          out.shrink_and_save(by_its_causes(group, report), result.groups, options);
      if (next.empty() ||
          (!report.causes.empty() && report.causes.front().group == group.signature))
        next = fmt::format("next: {}\n", replay);
    } catch (const LostOutput& lost) {
      report_lost_output(lost);
    }
  }
  return next;
}

int run_one(const std::string& called, const SimFlags& flags, const Application& program) {
  CampaignOptions options = campaign_of(flags);
  const std::uint64_t seed = parse_seed("--seed", flags.seed);
  const auto run = [&] {
    return run_guarded(called, flags, program.worlds, seed, [&] {
      return run_single(called, flags, program.worlds, seed, flags.strict);
    });
  };
  if (!flags.out && !flags.junit) return run();
  if (flags.junit) check_writable("--junit", *flags.junit);
  const ChosenWorld chosen = choose_world_to_run(flags, program.worlds);
  const auto out = out_of(called, flags, chosen);
  const int exit_code = run();
  options.seeds = {seed, seed};
  options.shard = {};
  options.check_ppm = 0;
  options.seed_patience = Duration(0);  // as in the run that has just ended
  const bool saves = out && (exit_code == exit_failed || exit_code == exit_liveness);
  if (!saves && !flags.junit) return exit_code;
  Report report{head_of(called, chosen, options.seeds, flags.strict),
                run_seeds(*chosen.world, chosen.scenario, options)};
  commands_of(*chosen.world).add_secrets_of_inputs(chosen.scenario);
  report.result.planned = 0;  // a single run
  if (flags.junit) write_whole_file("--junit", *flags.junit, junit_report(report));
  if (saves) save_groups(*out, flags, report);
  return exit_code;
}

void compare_with_new_processes(CampaignHead head, const std::string& more_flags,
                                CampaignOptions& options) {
  head.flags += more_flags;
  const Duration patience = options.seed_patience;
  options.hash_elsewhere = [head, patience](std::uint64_t seed) {
    return hash_in_new_process(head, seed, patience);
  };
  options.record_elsewhere = [head, patience](std::uint64_t seed) {
    return record_in_new_process(head, seed, patience);
  };
}

CampaignHead campaign_head(const std::string& called, const SimFlags& flags,
                           const ChosenWorld& chosen, const CampaignOptions& options) {
  CampaignHead head = head_of(called, chosen, options.seeds, flags.strict);
  head.shard = options.shard;
  // As with --seed: one run rarely draws all the random faults of a scenario, so it only warns.
  if (flags.scenario && !flags.faults && !chosen.scenario.listed && options.seeds.size() == 1)
    head.demanded = FaultSet::none();
  head.is_in_test = flags.is_in_test;
  head.verbose = flags.verbose;
  if (flags.verbose && !flags.json) {
    head.choices_of = [&chosen, fork = options.fork](std::uint64_t seed) {
      return Runner({*chosen.world, chosen.scenario}, {.fork = fork})
          .run({.seed = seed, .wants = {.choices = true}})
          .choices;
    };
  }
  head.warnings = chosen.warnings + note_on_single_seed(flags);
  head.finishes_sweep = flags.finishes_sweep;
  head.has_last_seed = !flags.finishes_sweep || flags.has_seeds || options.shard.count > 1;
  head.stands_alone = !flags.shard && !flags.jsonl;
  return head;
}

// A shard cannot know what the others have hit, so it runs all its seeds. Without anything to
// sweep, one seed is enough to show an error of the test.
CampaignExtras extras_of(const SimFlags& flags, const Scenario& scenario,
                         const CampaignHead& head) {
  // With --out, shrinking repeats each failure, and follows its value.
  CampaignExtras extras{flags.out ? 0 : checks_in_full, !flags.check};
  if (!flags.finishes_sweep || head.shard.count > 1) return extras;
  if (!is_swept(scenario)) {
    extras.next_seeds = [first = head.seeds.first, is_done = false](const RunTotals&) mutable {
      return std::vector<std::uint64_t>(std::exchange(is_done, true) ? 0 : 1, first);
    };
    return extras;
  }
  const auto seeds = std::make_shared<SweepSeeds>(scenario.measured_pass->sweeps, head.seeds);
  extras.next_seeds = [seeds](const RunTotals& so_far) { return seeds->next_wave(so_far); };
  return extras;
}

int run_many(const std::string& called, const SimFlags& flags, const Application& program) {
  ChosenWorld chosen = choose_world(flags, program.worlds);
  CampaignOptions options = campaign_of(flags);
  // A campaign prints no log, but wrong log options are still errors.
  static_cast<void>(log_options(flags.log, chosen, options.seeds.first));
  Report report{campaign_head(called, flags, chosen, options), {}};
  check_report(flags);
  FoundFailures found(report.head);
  std::optional<CampaignLog> log;
  if (flags.jsonl) log.emplace(*flags.jsonl, report.head);
  if (flags.junit) check_writable("--junit", *flags.junit);
  const auto out = out_of(called, flags, chosen);
  const std::string deadlines =
      commands_of(*chosen.world).complete_scenario(chosen, {options.seed_patience});
  // A new process would repeat all that the test does before `check`.
  if (!flags.is_in_test) compare_with_new_processes(report.head, deadlines, options);
  std::optional<RunResult> wrong_setup;
  const bool is_merged = log && options.shard.count > 1;
  InputDigests inputs = is_merged ? declared_inputs(chosen) : InputDigests();
  {
    const Interruption interruption(flags.no_fork);
    Progress progress;
    options.interrupted = &interruption.flag();
    if (!flags.is_in_test)
      options.progress = [&progress](const CampaignProgress& now) { progress.show(now); };
    CauseSearch causes;
    options.failed = [&](const RunResult& run) {
      causes.add(run);
      if (log) commands_of(*chosen.world).add_secrets_of_inputs(chosen.scenario);
      if (flags.report) found.add(run);
      if (log) log->failed(run);
      if (run.is_wrong_setup) wrong_setup = run;
    };
    const CampaignExtras extras = extras_of(flags, chosen.scenario, report.head);
    CampaignResult& result = report.result =
        run_seeds(*chosen.world, chosen.scenario, options, extras);
    commands_of(*chosen.world).add_secrets_of_inputs(chosen.scenario);
    if (result.failed == 0 && result.totals.runs > 0 && result.end != CampaignEnd::interrupted)
      commands_of(*chosen.world)
          .test_checks(*chosen.world, chosen.scenario, options, result.totals);
    if (result.failed > 0 && result.failed == result.totals.runs && !wrong_setup &&
        result.end != CampaignEnd::interrupted)
      report.head.warnings +=
          commands_of(*chosen.world).explain_failures(*chosen.world, chosen.scenario, options);
    if (!wrong_setup)
      report.causes = std::move(causes).run(*chosen.world, chosen.scenario, options, result);
    if (is_merged) inputs.merge(observed_inputs(chosen, options, result));
  }
  if (log) log->finished(report.result, inputs);
  if (flags.junit) write_whole_file("--junit", *flags.junit, junit_report(report));
  const bool is_only_rejected =
      wrong_setup && !wrong_setup->is_precondition && report.result.failed == 1;
  if (flags.json) print(json_report(report));
  if (!flags.json && !is_only_rejected)
    print(text_of_findings(report) + (wrong_setup ? verdict(report) : ""));
  if (flags.json || is_only_rejected) print_aside(report.head.warnings);
  found.write_page(flags, report);
  if (wrong_setup) throw_wrong_setup(report.head, *wrong_setup, is_only_rejected);
  const std::string next = out && report.result.failed > 0 ? save_groups(*out, flags, report)
                                                           : next_command_line(report);
  if (!flags.json) print(verdict(report) + next);
  return exit_code_of(report);
}

void add_seed_flags(args::Command& command, SimFlags& flags) {
  auto* const seed =
      command.add_option("--seed", flags.seed, "Run this seed only, and print its log")
          ->type_name("N")
          ->default_str("none");
  auto* const seeds = command.add_option("--seeds", flags.seeds, "Run seeds A to B inclusive")
                          ->type_name("A..B")
                          ->default_str(flags.seeds)
                          ->excludes(seed);
  static_cast<void>(seeds);
  command
      .add_option(
          "--seed-from", flags.seed_from,
          "Derive a seed offset from this commit hash, so that each commit runs different seeds")
      ->type_name("COMMIT")
      ->default_str("none")
      ->excludes(seed);
}

void add_campaign_flags(args::Command& command, SimFlags& flags,
                        std::span<const WorldDescription> worlds) {
  const auto add = [&command](const std::string& name, auto& value, const char* what,
                              const char* type, const std::string& otherwise) {
    return command.add_option(name, value, what)->type_name(type)->default_str(otherwise);
  };
  add("--jobs", flags.jobs, "Worker processes; 0 for one per CPU", "N", "0");
  add("--shard", flags.shard,
      "Run shard I of N, such as 1/8; `none` ignores the environment and runs all seeds", "I/N",
      "from Slurm, Bazel, GoogleTest, Kubernetes or GitLab");
  add("--time-budget", flags.time_budget, "Real time after which no new seeds are started", "TIME",
      "none");
  auto* const most =
      add("--max-failures", flags.failures_max, "Stop after N failing seeds", "N", "10");
  command
      .add_flag("--keep-going", flags.keep_going,
                "Run all seeds, however many fail; the default for shards")
      ->excludes(most);
  if (std::ranges::any_of(worlds,
                          [](const auto& each) { return policy_of(each).runs_programs(); })) {
    command.add_flag("--finish-sweep", flags.finishes_sweep,
                     "Run only the seeds that lose each request of a test suite once, and each "
                     "reply. Exit with 6 if that cannot be done; only --seeds or --time-budget "
                     "limits the campaign");
  }
  add("--seed-timeout", flags.patience,
      "Limit for one run, in CPU time plus time blocked in real system calls, or `none`. A run "
      "that exceeds it is reported as unfinished, or as hung if it makes no progress",
      "TIME", flags.patience);
  command.add_old_option("--seed-patience", "--seed-timeout");
  const std::string check = unless_parameter("--check-determinism", "--check", worlds);
  add(check, flags.check,
      "Which seeds to run twice to check determinism: none, all, or a percentage. A percentage "
      "always includes the first ten seeds",
      "PERCENT", "the first seed, then 1%");
  command.add_old_option("--check", check);
  add("--jsonl", flags.jsonl, "Write the campaign log as JSON Lines, for `merge` and scripts",
      "FILE", "none");
  add_junit_flag(command, flags.junit);
  add("--out", flags.out,
      "Shrink one seed per failure group, and save the results as `shrink --out` does; "
      "$PICCOLO_OUT also sets it",
      "DIR", "none");
  add("--shrink-budget", flags.shrink_budget,
      "CPU time that each worker spends on shrinking one failure group for --out", "TIME",
      flags.shrink_budget);
  command.add_flag("--strict", flags.strict,
                   "Exit with 6 if no client printed a check or exited with 0, a printed check "
                   "cannot fail, a fault kind that an option or scenario chose had no effect, a "
                   "`sometimes` condition never held, or a program used an unsimulated feature");
  const auto warn = [] {
    fmt::print(stderr, "warning: --isolate is deprecated: worker processes are the default\n");
  };
  command.add_flag_callback("--isolate", warn)->group("");  // not in the help
}

// So that CI can ask all campaigns of a test suite for their repro files and pages.
std::optional<std::string> out_of_environment() {
  const char* const value = std::getenv("PICCOLO_OUT");  // NOLINT(concurrency-mt-unsafe)
  if (value == nullptr || *value == '\0') return std::nullopt;
  return value;
}

void add_command_with(SimFlags defaults, args::Command& app, int& exit_code,
                      const Application& program, const std::string& called) {
  args::Command* const command =
      app.add_subcommand("sim", "Run many seeds (a campaign) or a single seed");
  const auto flags = std::make_shared<SimFlags>(std::move(defaults));
  add_seed_flags(*command, *flags);
  add_campaign_flags(*command, *flags, program.worlds);
  add_world_flags(*command, *flags, program.worlds);
  add_log_level_flag(*command, flags->log);
  add_output_flags(*command, *flags);
  if (flags->is_in_test) command->set_help_flag();
  command->callback([flags, command, &program, called, &exit_code] {
    flags->has_seeds = command->count("--seeds") > 0;
    if (flags->finishes_sweep && command->count("--seed") > 0)
      throw UsageError("--finish-sweep needs many seeds; remove --seed");
    if (!flags->out) flags->out = out_of_environment();
    exit_code = (command->count("--seed") == 0 ? run_many : run_one)(called, *flags, program);
  });
}

}  // namespace

void add_sim_command(args::Command& app, int& exit_code, const Application& program,
                     const std::string& called) {
  add_command_with({}, app, exit_code, program, called);
}

void add_test_campaign_command(args::Command& app, int& exit_code, const Application& program,
                               const std::string& called) {
  SimFlags defaults;
  defaults.is_in_test = true;
  defaults.shard = "none";  // the variables of shards select tests, and each test runs only once
  add_command_with(std::move(defaults), app, exit_code, program, called);
}

}  // namespace piccolo::sim
