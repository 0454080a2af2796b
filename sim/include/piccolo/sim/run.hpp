#pragma once

// Creates the whole command line for your own worlds:
//
//   int main(int argc, char** argv) { return piccolo::sim::run(argc, argv, build); }
//
// The program has the commands `sim`, `replay`, `debug`, `shrink`, `when`, `diff`, `list`,
// `scenario` and `merge`, like `piccolo` itself. See `--help` and docs/guide/campaigns.md.

#include <functional>
#include <string>
#include <vector>

#include "piccolo/sim/world_description.hpp"

namespace CLI {
class App;
}

namespace piccolo::detail {
std::string executable_name(int argc, char** argv);
}

namespace piccolo::sim {

// Adds a command of your own to `app`. If the user runs the command, its callback does the work and
// sets `exit_code`. The callback may throw `UsageError` (usage.hpp).
using AddCommand = std::function<void(CLI::App& app, int& exit_code)>;

// Describes a simulator program to `sim::run`: its name, its worlds and its own commands.
struct Application {
  std::string name = "piccolo";
  std::string about = "Tests distributed programs in a deterministic simulator.";
  std::string version;
  std::vector<WorldDescription> worlds;  // at least one; the first is the default
  std::vector<AddCommand> commands;
  // Words that you have taken from `argv`, and that must come before each command. Reports print
  // them in the commands that repeat a run.
  std::vector<std::string> first_words;
  // The command that runs if the user names none. If set, options may also precede the command.
  std::string default_command = {};
};

// Turns a world into a command line with `sim`, `replay`, `shrink` and the other commands.
// Returns the exit code; docs/reference/verdicts.md lists them. Prints results to standard
// output, and errors and progress to standard error. Call it once, from `main`.
int run(int argc, char** argv, const Application& program);
int run(int argc, char** argv, const WorldDescription& world);

// The default world around `build`, named after the executable. Use a `WorldDescription` for
// parameters, other faults, or nodes that keep files.
template <class = void>  // so that a program's own function of this name takes precedence
int run(int argc, char** argv, const std::function<void(Simulation&)>& build) {
  WorldDescription world;
  world.name = piccolo::detail::executable_name(argc, argv);
  world.about = "a world for the deterministic simulator Piccolo";
  world.build = build;
  return piccolo::sim::run(argc, argv, world);
}

}  // namespace piccolo::sim
