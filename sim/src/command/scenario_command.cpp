// scenario: lists and prints built-in scenarios, and checks scenario files.

#include <fmt/format.h>

#include <memory>

#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/world_flags.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "run/world_extension.hpp"
#include "secrets/references.hpp"

namespace piccolo::sim {
namespace {

void list() {
  for (const BuiltInScenario& each : built_in_scenarios()) {
    print(fmt::format("{:<18} {}\n", each.name, each.about));
  }
}

void show_keys() {
  for (const ScenarioKey& key : scenario_keys()) {
    const std::string section = key.section.empty() ? "" : fmt::format("[{}] ", key.section);
    print(fmt::format("{}{} = {}\n    {}; default: {}\n", section, key.name, key.value, key.about,
                      key.by_default.empty() ? "none" : key.by_default));
  }
}

void show(const std::string& name, std::span<const WorldDescription> worlds) {
  if (name.contains('/') || name.ends_with(".toml")) {
    const auto loaded = load_scenario(name, worlds);
    if (!loaded) throw UsageError(one_line(loaded.error()));
    const Project project = extension_of(*loaded->world).project_of(loaded->scenario);
    return print(
        with_references(to_toml(loaded->scenario, loaded->world->name), project.directory).text);
  }
  const std::vector<BuiltInScenario> all = built_in_scenarios();
  const auto found = find_name(name, all, &BuiltInScenario::name);
  if (found) return print(all[*found].text);
  throw UsageError(one_line(fmt::format("no built-in scenario `{}`; {}", name, found.error())));
}

struct CheckFlags : WorldFlags {
  std::vector<std::string> files;
};

void check(CheckFlags flags, std::span<const WorldDescription> worlds) {
  for (const std::string& file : flags.files) {
    flags.scenario = file;
    const ChosenWorld chosen = choose_world(flags, worlds, "");
    print_aside(chosen.warnings);
    print(one_line(fmt::format("{}: valid scenario for the world `{}`", file, chosen.world->name)) +
          "\n");
  }
}

args::Command* add_action(args::Command& command, const char* name, const char* about) {
  args::Command* const action = command.add_subcommand(name, about);
  action->set_help_flag("-h,--help", "Print this help");
  return action;
}

}  // namespace

void add_scenario_command(args::Command& app, int& exit_code, const Application& program) {
  args::Command* const command =
      app.add_subcommand("scenario", "List, print and check scenario files");
  command->set_help_flag("-h,--help", "Print this help");
  command->require_subcommand();
  command->callback([&exit_code] { exit_code = exit_passed; });
  add_action(*command, "list", "List the built-in scenarios")->callback(&list);
  add_action(*command, "keys", "List the keys of a scenario file")->callback(&show_keys);
  const auto name = std::make_shared<std::string>();
  args::Command* const shown =
      add_action(*command, "show",
                 "Print a built-in scenario, or the settings that a scenario file results in");
  shown->add_option("NAME", *name, "Name of the scenario, or a file")->type_name("")->required();
  shown->callback([name, &program] { show(*name, program.worlds); });
  const auto flags = std::make_shared<CheckFlags>();
  args::Command* const checked = add_action(*command, "check", "Check scenario files for errors");
  checked->add_option("FILE", flags->files, "Files, or names printed by `scenario list`")
      ->type_name("")
      ->required();
  add_world_choice_flags(*checked, *flags, program.worlds);
  checked->callback([flags, &program] { check(*flags, program.worlds); });
}

}  // namespace piccolo::sim
