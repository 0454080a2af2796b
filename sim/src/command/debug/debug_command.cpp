// debug: runs one seed in gdb. gdb starts the same command again, with `--inside-gdb`.

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/debug/gdb_breakpoint.hpp"
#include "command/debug/start_gdb.hpp"
#include "command/in_test/request.hpp"
#include "command/repro_run.hpp"
#include "command/seed_flags.hpp"
#include "command/single_run.hpp"
#include "workers/perform.hpp"

namespace piccolo::sim {
namespace {

struct DebugFlags : WorldFlags {
  std::string seed;
  LogFlags log;
  std::optional<std::string> at;
  std::vector<std::string> breaks;
  std::vector<std::string> gdb_options;
  bool is_inside_gdb = false;
};

struct DebugStops {
  std::optional<TimePoint> time;
  std::optional<std::uint64_t> event;
  std::vector<std::string> locations;
};

DebugStops stops_in(const DebugFlags& flags) {
  DebugStops stops;
  if (flags.at) stops.time = time_in("--at", *flags.at);
  for (const std::string& text : flags.breaks) {
    const auto event = number_in(text, 10);
    if (text.empty()) throw UsageError("--break: use FILE:LINE, a function, or an event number");
    if (event && stops.event) throw UsageError("--break: use only one event number");
    if (event) stops.event = event;
    if (!event && text != "failure") stops.locations.push_back(text);
  }
  return stops;
}

// With the words that `main` has taken for itself (`Application::first_words`).
std::vector<std::string> arguments_of_process() {
  std::vector<std::string> words = arguments_of_main();
  if (words.empty()) throw UsageError("cannot read /proc/self/cmdline; gdb needs /proc too");
  if (const auto& request = check_request())
    words.insert(words.end(), request->words.begin(), request->words.end());
  return {words.begin() + 1, words.end()};
}

[[noreturn]] void debug_in_gdb(const DebugFlags& flags, const ChosenWorld& chosen,
                               const DebugStops& stops) {
  const std::vector<std::string> words = arguments_of_process();
  const auto mark = std::ranges::find(words, "--");
  GdbStart start;
  start.arguments.assign(words.begin(), mark);
  start.arguments.emplace_back("--inside-gdb");
  if (mark != words.end()) start.options.assign(mark + 1, words.end());
  if (flags.gdb_options.size() > start.options.size()) {
    throw UsageError(fmt::format("unexpected argument `{}`; put gdb options after `--`",
                                 flags.gdb_options.front()));
  }
  if (std::ranges::find(words.begin(), mark, flags.seed) == mark)
    throw UsageError("SEED: put it before `--`");
  start.breakpoints = stops.locations;
  start.hides_simulator = policy_of(*chosen.world).runs_programs();
  start_gdb(start);
}

int debug(DebugFlags& flags, std::span<const WorldDescription> worlds, const std::string& called) {
  const std::uint64_t seed = seed_or_repro(flags.seed, flags, worlds);
  const ChosenWorld chosen = choose_world_to_run(flags, worlds);
  LogOptions options = log_options(flags.log, chosen, seed);
  options.is_exact = false;
  const DebugStops stops = stops_in(flags);
  if (!flags.is_inside_gdb) debug_in_gdb(flags, chosen, stops);

  static_cast<void>(std::setvbuf(stdout, nullptr, _IOLBF, BUFSIZ));
  print(chosen.warnings);
  const auto run = [&](RunObserver& observer) {
    return perform_run({*chosen.world, chosen.scenario}, seed, {&observer});
  };
  GdbBreakpoint breakpoint([](std::string_view line) { print(std::string(line) + "\n"); }, options,
                           stops.event, stops.time, run);
  const RunResult result = run(breakpoint);
  const CampaignHead head = head_of(called, chosen, SeedRange{seed, seed}, false);
  print(text_of_run(head, result));
  if (breakpoint.has_missed_time())
    print(fmt::format("--at: the run ended before {}\n", *flags.at));
  if (stops.event && breakpoint.last_event() < *stops.event)
    print(fmt::format("--break: the last event of the run is {}\n", breakpoint.last_event()));
  return exit_code_of_run(head, result);
}

}  // namespace

void add_debug_command(args::Command& app, int& exit_code, const Application& program,
                       const std::string& called) {
  args::Command* const command = app.add_subcommand(
      "debug", "Run one seed in gdb, stopping at a time, a breakpoint or the failure");
  const auto flags = std::make_shared<DebugFlags>();
  command->add_option("--at", flags->at, "Stop at this virtual time")
      ->type_name("TIME")
      ->default_str("none");
  command
      ->add_option("--break", flags->breaks,
                   "Stop at FILE:LINE, a function or an event number; repeatable")
      ->type_name("PLACE")
      ->default_str("none")
      ->allow_extra_args(false);
  add_world_flags(*command, *flags, program.worlds);
  add_seed_or_repro(*command, flags->seed, *flags);
  add_control_flag(*command, *flags, program.worlds);
  command
      ->add_option("GDB_OPTION", flags->gdb_options,
                   "After `--`: gdb options, such as `-batch -ex backtrace`")
      ->type_name("");
  add_log_selection_flags(*command, flags->log);
  command->add_flag("--inside-gdb", flags->is_inside_gdb)->group("");
  command->callback(
      [flags, &program, called, &exit_code] { exit_code = debug(*flags, program.worlds, called); });
}

}  // namespace piccolo::sim
