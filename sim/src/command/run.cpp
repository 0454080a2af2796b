#include "piccolo/sim/run.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "command/command_extension.hpp"
#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/generate/generate_option.hpp"
#include "command/generate/help_text.hpp"
#include "command/output_guard.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/sim/detail/command_help.hpp"
#include "results/shell_word.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/frameworks/test_framework.hpp"

namespace piccolo::sim {
namespace {

constexpr std::string_view find_group = "Find failures";
constexpr std::string_view understand_group = "Understand a failure";
constexpr std::string_view look_up_group = "See what can be simulated";

constexpr auto simulator_help = std::to_array<piccolo::detail::CommandHelp>({
    {"sim", find_group,
     "sim --seeds 1..20 --faults kill,partition\n"
     "sim --seeds 1..20 --out failures  # also shrinks the failures",
     "--seed --seeds --jobs --time-budget --out --world --scenario --duration --faults"},
    {"merge", find_group,
     "sim --seeds 1..20 --shard 1/2 --jsonl 1.jsonl\n"
     "sim --seeds 1..20 --shard 2/2 --jsonl 2.jsonl\n"
     "merge 1.jsonl 2.jsonl --junit junit.xml"},
    {"replay", understand_group, "replay 7\nreplay 7 --report run.html",
     "--world --scenario --duration --faults --log-level --detail --around --host --report "
     "--as-test"},
    {"shrink", understand_group,
     "shrink 7 -o repro.toml  # if seed 7 has failed\nreplay repro.toml",
     "--output --out --emit-test --cpu-budget --world --scenario --duration --faults"},
    {"when", understand_group, "when 7 --continuations 10  # if seed 7 has failed",
     "--points --continuations --cpu-budget --world --scenario --duration --faults"},
    {"debug", understand_group, "debug 7 --at 1s",
     "--at --break --world --scenario --duration --faults"},
    {"diff", understand_group, "diff 7 8", "--world --scenario --duration --faults"},
    {"list", look_up_group, "list"},
    {"scenario", look_up_group, "scenario list"},
    {"scenario list", "Commands", "scenario list"},
    {"scenario keys", "Commands", "scenario keys"},
    {"scenario show", "Commands", "scenario show wan"},
    {"scenario check", "Commands", "scenario show wan > mine.toml\nscenario check mine.toml"},
});

std::string call_of(const std::string& path, const Application& program) {
  std::string call = shell_word(path);
  for (const std::string& word : program.first_words) call += " " + shell_word(word);
  return call;
}

// The value of this flag is optional, so the parser only takes it after `=`.
std::vector<std::string> with_joined_values(std::vector<std::string> words) {
  const auto flag = std::ranges::find(words, "--emit-test");
  if (words.end() - flag > 1 && std::ranges::count(framework_names, flag[1]) > 0) {
    *flag += "=" + flag[1];
    words.erase(flag + 1);
  }
  return words;
}

int run_program(int argc, char** argv, const Application& program) {
  const TrapScope traps(TrapScope::Of::command);
  int exit_code = exit_passed;
  args::Command app(program.about, program.name);
  if (!program.version.empty()) {
    app.set_version_flag("--version", program.name + " " + program.version, "Print the version");
  }
  app.set_help_flag("-h,--help", "Print this help");
  add_generate_option(app, program);
  app.require_subcommand();
  OutputGuard guard(app);
  const std::filesystem::path path = argc > 0 ? argv[0] : program.name;
  const std::string called = call_of(path, program);
  for (const AddCommand& add : program.commands) add(app.cli11(), exit_code);
  add_sim_command(app, exit_code, program, called);
  add_replay_command(app, exit_code, program, called);
  add_debug_command(app, exit_code, program, called);
  add_shrink_command(app, exit_code, program, called);
  add_when_command(app, exit_code, program, called);
  add_diff_command(app, exit_code, program);
  add_list_command(app, exit_code, program);
  add_scenario_command(app, exit_code, program);
  add_merge_command(app, exit_code);
  for (const CommandExtension* const each : commands_of(program.worlds))
    each->add_commands(app, exit_code, called);
  piccolo::detail::describe_commands(app.cli11(), call_of(path.filename(), program),
                                     simulator_help);
  app.help_layout().default_command = program.default_command;
  add_help_all_flags(app);
  return run_commands(app, with_joined_values({argv, argv + argc}), program.default_command,
                      exit_code);
}

}  // namespace

int run(int argc, char** argv, const Application& program) {
  PICCOLO_ASSERT(!program.worlds.empty(), "a program needs at least one world");
  try {
    return run_program(argc, argv, program);
  } catch (const std::exception& error) {
    static_cast<void>(
        std::fprintf(stderr, "%s: internal error: %s\n", program.name.c_str(), error.what()));
    return exit_internal;
  }
}

int run(int argc, char** argv, const WorldDescription& world) {
  Application program;
  program.name = world.name;
  program.about = world.about;
  program.worlds = {world};
  return run(argc, argv, program);
}

}  // namespace piccolo::sim

// Follows symbolic links, because `debug` starts the file itself, which must have the same world.
std::string piccolo::detail::executable_name(int argc, char** argv) {
  std::error_code error;
  std::filesystem::path path = std::filesystem::canonical("/proc/self/exe", error);
  if (error && argc > 0) path = argv[0];
  const std::string name = path.filename();
  return name.empty() ? "world" : printable(name);
}
