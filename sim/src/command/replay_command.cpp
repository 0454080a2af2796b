// replay: runs one seed again and prints its log.

#include <fmt/format.h>

#include <memory>

#include "command/commands.hpp"
#include "command/export_flags.hpp"
#include "command/repro_run.hpp"
#include "command/single_run.hpp"
#include "results/console.hpp"
#include "workers/perform.hpp"

namespace piccolo::sim {

void add_replay_command(args::Command& app, int& exit_code, const Application& program,
                        const std::string& called) {
  args::Command* const command =
      app.add_subcommand("replay", "Rerun one seed deterministically and print its log");
  struct Flags : SingleRunFlags {
    std::string seed;
    ExportFlags exports;
    bool only_trace_hash = false;
  };
  const auto flags = std::make_shared<Flags>();
  add_world_flags(*command, *flags, program.worlds);
  add_seed_or_repro(*command, flags->seed, *flags);
  add_control_flag(*command, *flags, program.worlds);
  add_log_flags(*command, flags->log);
  add_output_flags(*command, *flags);
  add_export_flags(*command, flags->exports, program.worlds);
  command->add_flag("--as-test", flags->as_test,
                    "Use the repro file as a regression test. It passes only if the run and its "
                    "nearby runs pass, the faults had an effect and the checks ran. With `expect = "
                    "\"breaks\"`, it passes only while the run still fails");
  command
      ->add_flag("--only-trace-hash", flags->only_trace_hash,
                 "For the determinism check of a campaign")
      ->group("");
  if (command->get_option_no_throw("--nearby-runs") == nullptr) {  // a parameter of the world
    command
        ->add_option("--nearby-runs", flags->nearby_runs,
                     "If the repro file's own run passes, try this many nearby runs, which vary "
                     "the timing of the faults, the lost packets and the schedule")
        ->type_name("N")
        ->default_str("16 to 400 with --as-test, else a quarter");
  }
  if (command->get_option_no_throw("--follow") == nullptr) {
    command
        ->add_option("--follow", flags->follow,
                     "Instead of the log, print the messages and file writes that contain this "
                     "text, and the faults that affected them")
        ->type_name("TEXT")
        ->default_str("none");
  }
  if (command->get_option_no_throw("--seed-timeout") == nullptr) {
    command
        ->add_option("--seed-timeout", flags->seed_timeout,
                     "Limit for the run, as in a campaign. It does not apply with --no-fork, "
                     "--step or --break")
        ->type_name("TIME")
        ->default_str("none");
  }
  command->callback([flags, &program, called, &exit_code] {
    const std::uint64_t seed = seed_or_repro(flags->seed, *flags, program.worlds);
    if (flags->only_trace_hash) {
      const ChosenWorld chosen = choose_world_to_run(*flags, program.worlds);
      return print(
          fmt::format("\n{:x}", perform_run({*chosen.world, chosen.scenario}, seed).trace_hash));
    }
    flags->quiet = writes_to_output(flags->exports);
    exit_code = run_guarded(called, *flags, program.worlds, seed, [&] {
      if (wants_export(flags->exports)) export_run(*flags, flags->exports, program.worlds, seed);
      return run_single(called, *flags, program.worlds, seed, false);
    });
  });
}

}  // namespace piccolo::sim
