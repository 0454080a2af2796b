// when: finds the moment that decided a failure.

#include <fmt/format.h>

#include <memory>

#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/crash_guard.hpp"
#include "command/interruption.hpp"
#include "command/progress.hpp"
#include "command/repro_run.hpp"
#include "command/seed_flags.hpp"
#include "command/single_run.hpp"
#include "piccolo/config/quantities.hpp"
#include "piccolo/sim/detail/decision.hpp"
#include "results/simulator_limits.hpp"
#include "results/when_report.hpp"
#include "run/failure.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {
namespace {

constexpr unsigned most_points = 1000;
constexpr unsigned most_continuations = 100'000;

struct WhenFlags : WorldFlags {
  std::string seed;
  std::string points = "12";
  std::string continuations = "50";
  std::string jobs = "0";
  std::string time_budget = "60s";
  bool json = false;
  bool no_fork = false;
};

std::uint32_t parse_count(std::string_view option, std::string_view text, unsigned low,
                          unsigned high) {
  if (const auto count = parse_number(text, low, high)) return *count;
  throw UsageError(fmt::format("{}: `{}` is not valid; use {}..{}", option, text, low, high));
}

DecisionOptions options_of(const WhenFlags& flags) {
  DecisionOptions options;
  options.points = parse_count("--points", flags.points, 2, most_points);
  options.continuations =
      parse_count("--continuations", flags.continuations, 1, most_continuations);
  options.jobs = parse_jobs(flags.jobs);
  options.fork = !flags.no_fork;
  if (flags.time_budget != "none") {
    options.time_budget = parse_budget("--cpu-budget", flags.time_budget);
  }
  return options;
}

Decision decide(const ChosenWorld& chosen, std::uint64_t seed, DecisionOptions options) {
  const Interruption interruption;
  Progress progress;
  options.interrupted = &interruption.flag();
  options.progress = [&progress](const CampaignProgress& now) { progress.show(now); };
  return find_decision(*chosen.world, chosen.scenario, seed, options);
}

int run_when(const std::string& called, WhenFlags flags, const Application& program) {
  const std::uint64_t seed = seed_or_repro(flags.seed, flags, program.worlds);
  const DecisionOptions options = options_of(flags);
  const ChosenWorld chosen = choose_world_to_run(flags, program.worlds);
  print_aside(chosen.warnings);
  WhenReport report;
  report.head = head_of(called, chosen, SeedRange{seed, seed}, false);
  report.decision = decide(chosen, seed, options);
  print_aside(extension_of(*chosen.world).missing_inputs().warnings);
  const RunResult& run = report.decision.run;
  if (run.is_wrong_setup || is_unfinished(run)) {
    throw UsageError(run.violation->headline());
  }
  if (!run.violation && run.totals.runs_with_known > 0) {
    throw UsageError(fmt::format(
        "SEED: seed {} has only known failures; remove their patterns from `known`", seed));
  }
  if (!run.violation) {
    throw UsageError(
        fmt::format("SEED: seed {} passes; use a failing seed, which `{} sim {}` can find", seed,
                    called, chosen.flags));
  }
  // A run that hangs would never return its log.
  if (!is_from(*run.violation, Failure::Origin::worker_hang)) {
    Runner runner({*chosen.world, chosen.scenario}, {.fork = options.fork});
    report.log = runner.run({.seed = seed, .wants = {.log = true}}).log;
  }
  print(flags.json ? json_of_when(report) : text_of_when(report));
  return exit_passed;
}

void add_flags(args::Command& command, WhenFlags& flags, std::span<const WorldDescription> worlds) {
  const auto add = [&command](const char* name, std::string& value, const char* what,
                              const char* type) {
    command.add_option(name, value, what)->type_name(type)->default_str(value);
  };
  add("--points", flags.points,
      "Number of moments to test at first; more are added where the failure rate rises", "N");
  add("--continuations", flags.continuations,
      "Number of runs that continue from each moment with new random choices", "N");
  add("--jobs", flags.jobs, "Worker processes; 0 for one per CPU", "N");
  add_cpu_budget_flag(command, flags.time_budget,
                      "CPU time for each worker, or `none`; when it is used up, no new runs start",
                      worlds);
  command.add_flag("--json", flags.json, "Print the result as JSON");
  add_no_fork_flag(command, flags.no_fork);
}

}  // namespace

void add_when_command(args::Command& app, int& exit_code, const Application& program,
                      const std::string& called) {
  args::Command* const command =
      app.add_subcommand("when", "Find the moment that decided a failure");
  const auto flags = std::make_shared<WhenFlags>();
  add_flags(*command, *flags, program.worlds);
  add_world_flags(*command, *flags, program.worlds);
  add_seed_or_repro(*command, flags->seed, *flags);
  command->callback(
      [flags, &program, called, &exit_code] { exit_code = run_when(called, *flags, program); });
}

}  // namespace piccolo::sim
