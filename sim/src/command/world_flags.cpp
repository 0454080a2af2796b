#include "command/world_flags.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "command/config_flag.hpp"
#include "command/fault_flags.hpp"
#include "command/output_guard.hpp"
#include "command/repro_run.hpp"
#include "command/seed_flags.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/shell_word.hpp"
#include "results/stored_flags.hpp"
#include "run/control_run.hpp"
#include "scenario/words.hpp"

namespace piccolo::sim {
namespace {

constexpr Duration longest_run = std::chrono::hours(24);

const WorldDescription& world_named(const std::optional<std::string>& name,
                                    std::span<const WorldDescription> worlds) {
  if (!name) return worlds.front();
  const auto found = find_name(*name, worlds, &WorldDescription::name);
  if (found) return worlds[*found];
  throw UsageError(fmt::format("--world: unknown world `{}`; {}", *name, found.error()));
}

// The command line accepts the parameters of all worlds.
void set_parameters(const WorldFlags& flags, std::span<const WorldDescription> worlds,
                    ChosenWorld& chosen) {
  Parameters& parameters = chosen.scenario.parameters;
  for (const auto& [name, text] : flags.parameters) {
    if (!text) continue;
    if (!parameters.has(name)) {
      const auto owner = std::ranges::find_if(worlds, [&](const WorldDescription& world) {
        return std::ranges::count(world.parameters, name, &Parameter::name) > 0;
      });
      throw UsageError(
          fmt::format("--{}: the world `{}` has no such parameter; omit it, or use --world {}",
                      name, chosen.world->name, owner->name));
    }
    const auto set = parameters.set(name, *text);
    if (!set) throw UsageError("--" + set.error());
  }
}

Duration read_run_time(const char* option, const std::string& text, Duration shortest) {
  const auto duration = parse_duration(text);
  if (duration && *duration >= shortest && *duration <= longest_run) return *duration;
  throw UsageError(
      fmt::format("{}: `{}` is not a duration from {} to 24h; use a number and a unit, such as 30s",
                  option, text, format_duration(shortest)));
}

FileSystem read_file_system(const std::string& text) {
  const auto found = find_name(text, file_system_names);
  if (found) return static_cast<FileSystem>(*found);
  throw UsageError(fmt::format("--file-system: `{}` is not valid; {}", text, found.error()));
}

ReadyOrder read_order(const std::string& text) {
  if (const auto order = parse_ready_order(text)) return *order;
  throw UsageError(
      fmt::format("--order: unknown task order `{}`; use fifo, random, pct(3) or mixed", text));
}

Heal read_heal(const std::string& text) {
  for (const auto& names : {heal_terms, heal_names}) {
    if (const auto found = find_name(text, names)) return static_cast<Heal>(*found);
  }
  throw UsageError(fmt::format("--heal: `{}` is not valid; use random, all or subset", text));
}

bool read_switch(const char* option, const std::string& text) {
  if (text == "on" || text == "off") return text == "on";
  throw UsageError(fmt::format("{}: `{}` is not valid; use on or off", option, text));
}

std::uint64_t read_events(const std::string& text) {
  if (const auto count = number_in(text, 10); count && *count > 0) return *count;
  throw UsageError(
      fmt::format("--iterations-max: `{}` is not a valid number; use 1 or more", text));
}

void set_the_rest(const WorldFlags& flags, Scenario& scenario) {
  using namespace std::chrono_literals;
  if (flags.duration) scenario.duration = read_run_time("--duration", *flags.duration, 1s);
  if (flags.recovery_timeout)
    scenario.recovery_timeout = read_run_time("--recovery-timeout", *flags.recovery_timeout, 1ms);
  if (flags.stop_timeout)
    scenario.stop_timeout = read_run_time("--stop-timeout", *flags.stop_timeout, 1ms);
  if (flags.file_system) scenario.file_system = read_file_system(*flags.file_system);
  if (flags.faults) {
    const auto faults = FaultSet::parse(*flags.faults);
    if (!faults) throw UsageError(fmt::format("--faults: {}", faults.error()));
    scenario.faults = *faults;
    scenario.listed.reset();
  }
  if (!flags.fault_lines.empty() || flags.fault_list) {
    scenario.listed = listed_faults(flags.fault_lines, flags.fault_list);
  }
  set_fault_aims(flags, scenario);
  if (flags.order && *flags.order == "mixed") scenario.order.reset();
  if (flags.order && *flags.order != "mixed") scenario.order = read_order(*flags.order);
  if (flags.lateness) scenario.lateness = read_switch("--lateness", *flags.lateness);
  if (flags.heal) scenario.heal = read_heal(*flags.heal);
  if (flags.buggify) scenario.buggify = read_switch("--buggify", *flags.buggify);
  if (flags.swarm) scenario.profile.swarm = read_switch("--swarm", *flags.swarm);
  if (flags.events_max) scenario.events_max = read_events(*flags.events_max);
}

// The options that select the same runs again. Without a scenario, they include the defaults of the
// world, so that they stay valid if a default changes, but not the values that each seed chooses.
// With a scenario, they only include the options that the user set.
std::string flags_again(const WorldFlags& flags, const ChosenWorld& chosen, bool among_several) {
  std::string text;
  const auto add = [&text](const std::string& flag, const std::optional<std::string>& value) {
    if (value) text += fmt::format("{}{} {}", text.empty() ? "" : " ", flag, shell_word(*value));
  };
  const Scenario& scenario = chosen.scenario;
  const bool whole = !flags.scenario && !chosen.file;
  const bool sizes_drawn = draws_sizes(scenario);
  if (among_several) add("--world", chosen.world->name);
  if (!chosen.flags.empty()) text += (text.empty() ? "" : " ") + chosen.flags;
  add("--scenario", flags.scenario);
  for (const Parameter& each : scenario.parameters.all()) {
    const auto typed = flags.parameters.find(each.name);
    const bool was_typed = typed != flags.parameters.end() && typed->second;
    if (sizes_drawn && !each.drawn.empty()) continue;
    if (whole || was_typed) add("--" + each.name, value_text(each));
  }
  if ((whole && !sizes_drawn) || flags.duration) {
    add("--duration", format_duration(scenario.duration.value_or(chosen.world->duration)));
  }
  const bool lists = !flags.fault_lines.empty() || flags.fault_list;
  if (scenario.listed && lists) {
    for (const ListedFault& fault : *scenario.listed) add("--fault", fault.line);
    if (scenario.listed->empty()) add("--faults", "none");
  } else if (whole || flags.faults) {
    add("--faults", scenario.faults.to_string());
  }
  add("--targets", flags.targets);
  add("--hosts-max", flags.hosts_max);
  add("--faults-max", flags.faults_max);
  const Scenario usual(*chosen.world);
  const auto add_unusual = [&](const char* flag, const std::optional<std::string>& typed,
                               bool is_usual) {
    if (!whole || !is_usual) add(flag, typed);
  };
  add_unusual("--swarm", flags.swarm, scenario.profile.swarm == usual.profile.swarm);
  add_unusual("--order", flags.order, scenario.order == usual.order);
  add("--lateness", flags.lateness);
  add_unusual("--heal", flags.heal, scenario.heal == usual.heal);
  add_unusual("--buggify", flags.buggify, scenario.buggify == usual.buggify);
  add_unusual("--iterations-max", flags.events_max, scenario.events_max == usual.events_max);
  add("--recovery-timeout", flags.recovery_timeout);
  add("--stop-timeout", flags.stop_timeout);
  add("--file-system", flags.file_system);
  return with_current_names(text);
}

std::string control_option_of(std::span<const WorldDescription> worlds) {
  return unless_parameter("--control", "--control-run", worlds);
}

void choose_control(const std::string& text, ChosenWorld& chosen) {
  const auto found = find_name(text, control_names);
  if (!found) {
    throw UsageError(fmt::format("{}: `{}` is not valid; {}", chosen.control_option, one_line(text),
                                 found.error()));
  }
  chosen.scenario =
      with_control(std::move(chosen.scenario), static_cast<Scenario::Control>(*found));
  chosen.flags += fmt::format("{}{} {}", chosen.flags.empty() ? "" : " ", chosen.control_option,
                              control_names.at(*found));
}

std::string range_text(const Parameter& parameter) {
  Parameter low = parameter;
  Parameter high = parameter;
  low.value = parameter.min;
  high.value = parameter.max;
  return fmt::format("{}..{}", value_text(low), value_text(high));
}

// Parameters of the same name share one option, but each world has its own range.
std::string ranges_text(const Parameter& first, std::span<const WorldDescription> worlds) {
  std::vector<std::string> ranges{range_text(first)};
  for (const WorldDescription& world : worlds) {
    const auto found = std::ranges::find(world.parameters, first.name, &Parameter::name);
    if (found == world.parameters.end()) continue;
    std::string range = range_text(*found);
    if (std::ranges::count(ranges, range) == 0) ranges.push_back(std::move(range));
  }
  if (ranges.size() == 1) return ranges.front();
  return fmt::format("{} (in other worlds: {})", ranges.front(),
                     fmt::join(ranges.begin() + 1, ranges.end(), ", "));
}

void add_parameter_flags(args::Command& command, WorldFlags& flags,
                         std::span<const WorldDescription> worlds) {
  for (const WorldDescription& world : worlds) {
    for (const Parameter& each : world.parameters) {
      if (flags.parameters.contains(each.name)) continue;
      auto& value = flags.parameters[each.name];
      if (&world == &worlds.front()) command.help_layout().main_options.push_back("--" + each.name);
      const bool varies = std::ranges::any_of(
          each.drawn, [&each](std::int64_t drawn) { return drawn != each.value; });
      command
          .add_option("--" + each.name, value,
                      fmt::format("{}, {}{}", each.about, ranges_text(each, worlds),
                                  varies ? "; by default, each seed chooses" : ""))
          ->type_name(each.kind == Parameter::Kind::time ? "TIME" : "N")
          ->default_str(varies ? "random" : value_text(each))
          ->group("World parameters");
    }
  }
}

}  // namespace

std::string unless_parameter(const std::string& name, const std::string& old_name,
                             std::span<const WorldDescription> worlds) {
  const auto has_it = [&name](const WorldDescription& world) {
    return std::ranges::count(world.parameters, name.substr(2), &Parameter::name) > 0;
  };
  return std::ranges::any_of(worlds, has_it) ? old_name : name;
}

void add_cpu_budget_flag(args::Command& command, std::string& budget, const std::string& about,
                         std::span<const WorldDescription> worlds) {
  const std::string name = unless_parameter("--cpu-budget", "--time-budget", worlds);
  command.add_option(name, budget, about)->type_name("TIME")->default_str(budget);
  command.add_old_option("--time-budget", name);
}

void add_world_choice_flags(args::Command& command, WorldFlags& flags,
                            std::span<const WorldDescription> worlds) {
  if (worlds.size() > 1) {
    command.add_option("--world", flags.world, "World to simulate; `list` shows all worlds")
        ->type_name("NAME")
        ->default_str(worlds.front().name);
  }
  for (const CommandExtension* const each : commands_of(worlds))
    each->add_flags(command, flags.of_extensions);
}

void add_world_flags(args::Command& command, WorldFlags& flags,
                     std::span<const WorldDescription> worlds) {
  const auto add = [&](const char* name, std::optional<std::string>& value, const std::string& what,
                       const char* type, const std::string& otherwise) {
    return command.add_option(name, value, what)->type_name(type)->default_str(otherwise);
  };
  add("--scenario", flags.scenario, "Scenario file or built-in scenario; other options override it",
      "FILE", "none");
  add_parameter_flags(command, flags, worlds);
  if (has_config_flag(worlds)) {
    add("-c,--config", flags.config,
        "Configuration file of real nodes; simulates their cluster, with its timing and limits",
        "FILE", "none");
  }
  add("--duration", flags.duration,
      fmt::format("Virtual duration of the fault phase; most seeds choose up to {}",
                  format_duration(worlds.front().duration)),
      "TIME", "random");
  add("--recovery-timeout", flags.recovery_timeout,
      "Virtual time allowed for recovery after the faults end", "TIME", "the world's");
  add("--stop-timeout", flags.stop_timeout,
      "Virtual time allowed for shutdown; an unchanged program is then killed", "TIME",
      "the world's");
  add_fault_flags(command, flags, worlds.front().faults);
  add("--file-system", flags.file_system,
      "States that a power loss can leave: ext4-xfs, or posix (all that POSIX allows)", "MODEL",
      "posix; ext4-xfs for executables and functions");
  add("--swarm", flags.swarm,
      "Let each seed use a random subset of the fault kinds, with random rates: on or off",
      "SWITCH", "off");
  add("--order", flags.order,
      "Order in which ready tasks run: fifo, random, pct(DEPTH) (random priorities), or mixed "
      "(each seed chooses)",
      "POLICY", "mixed");
  add("--lateness", flags.lateness,
      "Let C++ processes run their tasks late, as a busy event loop does: on or off", "SWITCH",
      "on");
  add("--heal", flags.heal,
      "Hosts that recover after the faults: all, subset (which must make progress alone), or "
      "random (each seed chooses)",
      "HOSTS", "random");
  add("--buggify", flags.buggify, "Enable `buggify` probes, which force rare code paths: on or off",
      "SWITCH", "on");
  add("--iterations-max", flags.events_max, "Event-loop iterations after which a run is unfinished",
      "N", "20000000");
  command.add_old_option("--events-max", "--iterations-max");
  add_world_choice_flags(command, flags, worlds);
  command.set_help_flag("-h,--help", "Print this help");
}

void add_control_flag(args::Command& command, WorldFlags& flags,
                      std::span<const WorldDescription> worlds) {
  command
      .add_option(control_option_of(worlds), flags.control,
                  "Repeat a control run of a campaign: data-loss (all nodes lose their data), "
                  "nodes-down (they are killed for good) or no-faults")
      ->type_name("KIND")
      ->default_str("none");
}

// A scenario that names no world is for that of --world, or the first.
ChosenWorld load_chosen(const WorldFlags& flags, std::span<const WorldDescription> worlds,
                        const std::string& prefix) {
  const WorldDescription& named = world_named(flags.world, worlds);
  if (auto bundle = commands_of(named).open_bundle(flags, worlds))
    return {.world = bundle->world,
            .scenario = std::move(bundle->scenario),
            .flags = {},
            .is_bundle = true};
  auto loaded = load_scenario(*flags.scenario, flags.world ? std::span(&named, 1) : worlds);
  if (loaded) return ChosenWorld{loaded->world, std::move(loaded->scenario), {}};
  if (const auto other = load_scenario(*flags.scenario, worlds)) {
    throw UsageError(one_line(
        fmt::format("--world: the scenario is for the world `{}`; omit --world or --scenario",
                    other->world->name)));
  }
  throw UsageError(one_line(prefix + loaded.error()));
}

ChosenWorld choose_world(const WorldFlags& flags, std::span<const WorldDescription> worlds,
                         const std::string& scenario_prefix) {
  const WorldDescription& named = world_named(flags.world, worlds);
  ChosenWorld chosen = flags.scenario ? load_chosen(flags, worlds, scenario_prefix)
                                      : ChosenWorld{&named, Scenario(named), {}};
  chosen.of_extensions = flags.of_extensions;
  commands_of(*chosen.world).apply_flags(flags, chosen);
  apply_config_flag(flags, chosen);
  chosen.warnings += warnings_about_inputs(chosen);
  protect_inputs(chosen);
  set_parameters(flags, worlds, chosen);
  set_the_rest(flags, chosen.scenario);
  chosen.has_chosen_faults =
      flags.faults || chosen.scenario.listed || chosen.scenario.stated.fault_kinds;
  if (const auto complaint = complaint_about(*chosen.world, chosen.scenario)) {
    throw UsageError(one_line(*complaint));  // otherwise, a NUL would end the message
  }
  chosen.flags = flags_again(flags, chosen, worlds.size() > 1);
  if (flags.nearby) choose_nearby_run(*flags.nearby, chosen);
  chosen.control_option = control_option_of(worlds);
  if (flags.control) choose_control(*flags.control, chosen);
  return chosen;
}

ChosenWorld choose_world_to_run(const WorldFlags& flags, std::span<const WorldDescription> worlds) {
  ChosenWorld chosen = choose_world(flags, worlds);
  // The campaign of this seed may have had any `--seed-timeout`, so only a hang ends these runs.
  commands_of(*chosen.world).complete_scenario(chosen, {std::chrono::minutes(1), false});
  return chosen;
}

}  // namespace piccolo::sim
