#include "piccolo/sim/run.hpp"

#include <algorithm>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <string>
#include <vector>

#include "campaign/shell_word.hpp"
#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/generate/generate_option.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "run/world_extension.hpp"

namespace piccolo::sim {
namespace {

std::string call_of(int argc, char** argv, const Application& program) {
  std::string call = shell_word(argc > 0 ? argv[0] : program.name);
  for (const std::string& word : program.first_words) call += " " + shell_word(word);
  return call;
}

// The value of this flag is optional, so the parser only takes it after `=`.
std::vector<std::string> with_joined_values(std::vector<std::string> words) {
  const auto flag = std::ranges::find(words, "--emit-test");
  if (words.end() - flag > 1 && (flag[1] == "gtest" || flag[1] == "catch2")) {
    *flag += "=" + flag[1];
    words.erase(flag + 1);
  }
  return words;
}

int run_program(int argc, char** argv, const Application& program) {
  const TrapScope traps;
  int exit_code = exit_passed;
  CLI::App app(program.about, program.name);
  if (!program.version.empty()) {
    app.set_version_flag("--version", program.name + " " + program.version, "Print the version");
  }
  app.set_help_flag("-h,--help", "Print this help");
  add_generate_option(app, program);
  app.require_subcommand(1);
  const std::string called = call_of(argc, argv, program);
  for (const AddCommand& add : program.commands) add(app, exit_code);
  add_sim_command(app, exit_code, program, called);
  add_replay_command(app, exit_code, program, called);
  add_debug_command(app, exit_code, program, called);
  add_shrink_command(app, exit_code, program, called);
  add_when_command(app, exit_code, program, called);
  add_diff_command(app, exit_code, program);
  add_list_command(app, exit_code, program);
  add_scenario_command(app, exit_code, program);
  add_merge_command(app, exit_code);
  for (const WorldExtension* const each : extensions_of(program.worlds))
    each->add_commands(app, exit_code, called);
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
