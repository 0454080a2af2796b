// shrink: reduces a failing seed to a simple run that still fails.

#include <fmt/format.h>

#include <memory>

#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/crash_guard.hpp"
#include "command/interruption.hpp"
#include "command/program_digests.hpp"
#include "command/report.hpp"
#include "command/repro_run.hpp"
#include "command/seed_flags.hpp"
#include "command/shrink_progress.hpp"
#include "command/whole_file.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/shrink.hpp"

namespace piccolo::sim {
namespace {

struct ShrinkFlags : WorldFlags {
  std::string seed;
  std::optional<std::string> output;
  std::string time_budget = "60s";
  std::string jobs = "0";
  bool emit_test = false;
  bool no_fork = false;
};

std::string_view end_text(ShrinkEnd end) {
  switch (end) {
    case ShrinkEnd::smallest:
      return "no simpler run fails";
    case ShrinkEnd::runs_max:
      return "stopped at the limit of runs";
    case ShrinkEnd::time_budget:
      return "stopped at the time budget";
    case ShrinkEnd::interrupted:
      return "interrupted";
  }
  return {};
}

std::string summary(const ShrinkResult& result) {
  const auto row = [](std::string_view what, const std::string& before, const std::string& after) {
    return fmt::format("  {:<10} {:>12} {:>12}\n", what, before, after);
  };
  const ShrinkSize& before = result.before;
  const ShrinkSize& after = result.after;
  const auto milliseconds = result.wall_time / std::chrono::milliseconds(1);
  return row("", "before", "after") + row("faults", grouped(before.faults), grouped(after.faults)) +
         row("hosts", grouped(before.hosts), grouped(after.hosts)) +
         row("duration", format_duration(before.duration), format_duration(after.duration)) +
         row("events", grouped(before.events), grouped(after.events)) +
         fmt::format("{} runs in {}.{} s; {}\n", grouped(result.runs), milliseconds / 1000,
                     milliseconds % 1000 / 100, end_text(result.end)) +
         (result.others == 0 ? ""
                             : fmt::format("the result fails with {} of {} other seeds\n",
                                           result.others_broken, result.others));
}

int shrink_seed(const std::string& called, ShrinkFlags flags,
                std::span<const WorldDescription> worlds) {
  const std::uint64_t seed = seed_or_repro(flags.seed, flags, worlds);
  ShrinkOptions options;
  options.jobs = parse_jobs(flags.jobs);
  options.fork = !flags.no_fork;
  options.time_budget = parse_budget("--time-budget", flags.time_budget);
  const ChosenWorld chosen = choose_world(flags, worlds);
  if (flags.output) check_writable("-o", *flags.output);
  print_aside(chosen.warnings);
  const Interruption interruption;
  options.interrupted = &interruption.flag();
  auto result = [&] {
    ShrinkProgressLine line;
    options.progress = [&line](const ShrinkProgress& progress) { line.show(progress); };
    return shrink(*chosen.world, chosen.scenario, seed, options);
  }();
  if (!result) throw UsageError(one_line(result.error()));
  print_aside(summary(*result));
  // Nobody knows where a test case, or what goes to standard output, will be stored.
  const bool stays = !flags.emit_test && flags.output && *flags.output != "-" &&
                     !flags.output->starts_with("/dev/");
  if (!record_programs(result->scenario, result->program_files,
                       stays ? flags.output : std::nullopt))
    print_aside("warning: a command is not UTF-8, so the file needs --node and --client\n");
  const std::string text = flags.emit_test ? repro_test_case(*result, chosen.world->name, called)
                                           : repro_toml(*result, chosen.world->name, called,
                                                        flags.output.value_or("repro.toml"));
  if (flags.output) {
    write_whole_file("-o", *flags.output, text);
  } else {
    print(text);
  }
  return exit_passed;
}

}  // namespace

void add_shrink_command(CLI::App& app, int& exit_code, const Application& program,
                        const std::string& called) {
  CLI::App* const command = app.add_subcommand(
      "shrink",
      "Reduce a failing seed to the few faults that matter, and write them as a scenario file");
  const auto flags = std::make_shared<ShrinkFlags>();
  command
      ->add_option("SEED", flags->seed,
                   "Seed to shrink, with the same options as the campaign that found it; or a file "
                   "written by `shrink`")
      ->type_name("")
      ->required();
  command->add_option("-o,--output", flags->output, "File to write")
      ->type_name("FILE")
      ->default_str("standard output");
  command
      ->add_option("--time-budget", flags->time_budget,
                   "Real time after which `shrink` stops and writes its best result")
      ->type_name("TIME")
      ->default_str(flags->time_budget);
  command->add_option("--jobs", flags->jobs, "Number of worker processes, 0 for one per processor")
      ->type_name("N")
      ->default_str(flags->jobs);
  command->add_flag("--emit-test", flags->emit_test,
                    "Write a Catch2 test case instead of a scenario file");
  add_no_fork_flag(*command, flags->no_fork);
  add_world_flags(*command, *flags, program.worlds);
  command->callback([flags, &program, called, &exit_code] {
    exit_code = shrink_seed(called, *flags, program.worlds);
  });
}

}  // namespace piccolo::sim
