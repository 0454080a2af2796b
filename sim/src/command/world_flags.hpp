#pragma once

// The options that select a world and a scenario, for `sim`, `replay` and other commands.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "command/command_extension.hpp"
#include "piccolo/core/logger.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/world_extension.hpp"

namespace piccolo::sim {

// The values as typed; empty if the option was not used.
struct WorldFlags {
  std::optional<std::string> world;
  std::optional<std::string> scenario;  // a name or a file
  std::optional<std::string> config;    // a file's name
  std::map<std::string, std::optional<std::string>> parameters;
  std::optional<std::string> duration;
  std::optional<std::string> faults;
  std::vector<std::string> fault_lines;   // one for each --fault
  std::optional<std::string> fault_list;  // a file's name
  std::optional<std::string> hosts_max;
  std::optional<std::string> faults_max;
  std::optional<std::string> targets;
  std::optional<std::string> swarm;
  std::optional<std::string> order;
  std::optional<std::string> lateness;
  std::optional<std::string> heal;
  std::optional<std::string> buggify;
  std::optional<std::string> events_max;
  std::optional<std::string> recovery_timeout;
  std::optional<std::string> stop_timeout;
  std::optional<std::string> file_system;
  std::optional<std::string> nearby;   // only for commands that take a repro file
  std::optional<std::string> control;  // only for `replay` and `debug`
  ExtensionFlags of_extensions;
};

// Only --world, if there are several, and the options of their extensions.
void add_world_choice_flags(args::Command& command, WorldFlags& flags,
                            std::span<const WorldDescription> worlds);
// All of them.
void add_world_flags(args::Command& command, WorldFlags& flags,
                     std::span<const WorldDescription> worlds);
// For the commands that show one run.
void add_control_flag(args::Command& command, WorldFlags& flags,
                      std::span<const WorldDescription> worlds);
// The name for a renamed option: `old_name` if one of the worlds has a parameter `name`.
std::string unless_parameter(const std::string& name, const std::string& old_name,
                             std::span<const WorldDescription> worlds);
void add_cpu_budget_flag(args::Command& command, std::string& budget, const std::string& about,
                         std::span<const WorldDescription> worlds);

struct ChosenWorld {
  const WorldDescription* world;
  Scenario scenario;
  std::string flags;  // options that select the same world and scenario, quoted for a shell
  // For a repro file: a line that begins with "warning:" for each program that has changed.
  std::string warnings = {};
  std::optional<std::string> file = {};  // that was read: piccolo.toml, or that of --config
  bool is_bundle = false;
  ExtensionFlags of_extensions = {};
  std::string control_option = "--control";  // a parameter of a world can have that name
  bool has_chosen_faults = false;            // an option or a file has set the kinds of faults
};

// Only the file of `flags.scenario`, which can be a bundle. Throws UsageError.
ChosenWorld load_chosen(const WorldFlags& flags, std::span<const WorldDescription> worlds,
                        const std::string& prefix);

// Throws UsageError, which names the option and the fix. `worlds` must outlive the result.
// Errors in the scenario file begin with `scenario_prefix`.
ChosenWorld choose_world(const WorldFlags& flags, std::span<const WorldDescription> worlds,
                         const std::string& scenario_prefix = "--scenario: ");

// The same with its deadlines, for a command that runs seeds and has no `--seed-timeout`.
ChosenWorld choose_world_to_run(const WorldFlags& flags, std::span<const WorldDescription> worlds);

}  // namespace piccolo::sim
