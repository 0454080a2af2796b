// Reads the keys before the first section, and calls the readers of all sections.

#include <algorithm>
#include <array>
#include <charconv>

#include "piccolo/config/find_name.hpp"
#include "piccolo/config/old_keys.hpp"
#include "piccolo/config/pattern.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/quantities.hpp"
#include "scenario/date_text.hpp"
#include "scenario/disk_keys.hpp"
#include "scenario/fault_keys.hpp"
#include "scenario/file_format.hpp"
#include "scenario/link_keys.hpp"
#include "scenario/repro_keys.hpp"
#include "scenario/words.hpp"

namespace piccolo::sim {
namespace {

constexpr std::array<std::string_view, 8> top_sections{"parameters", "link",  "links", "disk",
                                                       "faults",     "repro", "node",  "client"};
constexpr std::int64_t numbered_hosts_max = 64;
constexpr std::string_view config_example = R"('discovery.hosts = ["a:19919", "b:19919"]')";

void read_heal(const ConfigValue& value, Scenario& scenario) {
  if (const auto choice = one_of(value, heal_terms, heal_names))
    scenario.heal = static_cast<Heal>(*choice);
}

void read_order(const ConfigValue& value, Scenario& scenario) {
  const std::string* const text = value.string();
  if (text == nullptr) return;
  scenario.order.reset();
  if (*text == mixed_order) return;
  const auto order = parse_ready_order(*text);
  if (order) {
    scenario.order = *order;
  } else {
    value.report(
        fmt::format("`{}` cannot be `{}`; use `mixed`, `fifo`, `random`, or `pct(D)` "
                    "with a depth D from 1 to {}",
                    value.key(), printable(*text), ReadyOrder::depth_max));
  }
}

template <std::optional<Duration> Scenario::* time>
void read_time(const ConfigValue& value, Scenario& scenario) {
  value.duration((scenario.*time).emplace(0), Duration(1), std::chrono::hours(24),
                 "more than 0s, up to 24h");
}

void read_date(const ConfigValue& value, Scenario& scenario) {
  using enum TomlValue::Type;
  const TomlValue& given = value.value();
  if (given.type != date && given.type != date_time && given.type != string)
    return value.wrong_type("a date");
  const auto parsed = parse_date(given.text);
  if (!parsed) {
    return value.report(fmt::format("`date` cannot be `{}`; {}, {}", printable(given.text),
                                    parsed.error(), value.for_example()));
  }
  scenario.date = *parsed;
}

void read_iterations_max(const ConfigValue& value, Scenario& scenario) {
  value.integer(scenario.events_max, 0, INT64_MAX);
}

void read_known(const ConfigValue& value, Scenario& scenario) {
  if (value.value().type != TomlValue::Type::list)
    return value.wrong_type("a list of regular expressions");
  for (const TomlValue& entry : value.value().items) {
    const std::string* const text = plain_text(entry, value);
    if (text == nullptr) continue;
    if (const auto pattern = Pattern::parse(*text); !pattern)
      return value.problems().report(entry.at, pattern.error());
    scenario.known.push_back(*text);
  }
}

// "1.5s seed 77"
std::optional<Scenario::Branch> parse_branch(std::string_view text) {
  constexpr std::string_view between = " seed ";
  const std::size_t end = text.find(between);
  const auto at = parse_duration(text.substr(0, end));
  if (end == std::string_view::npos || !at || *at > std::chrono::hours(48)) return std::nullopt;
  Scenario::Branch branch{*at};
  text.remove_prefix(end + between.size());
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), branch.seed);
  if (error != std::errc() || stop != text.data() + text.size()) return std::nullopt;
  return branch;
}

void read_branches(const ConfigValue& value, Scenario& scenario) {
  if (value.value().type != TomlValue::Type::list) return value.wrong_type("a list of strings");
  for (const TomlValue& entry : value.value().items) {
    const std::string* const text = plain_text(entry, value);
    if (text == nullptr) continue;
    const std::optional<Scenario::Branch> branch = parse_branch(*text);
    if (!branch) {
      return value.problems().report(
          entry.at, fmt::format("`{}` is not a branch point; write a time up to 48h and a seed, {}",
                                printable(*text), value.for_example()));
    }
    auto& all = scenario.branches;
    all.insert(std::ranges::upper_bound(all, branch->at, {}, &Scenario::Branch::at), *branch);
  }
}

using TopKey = Key<Scenario>;

constexpr std::array of_top{
    TopKey{"", "description", R"("what it is for")",
           [](const ConfigValue& value, Scenario& scenario) {
             if (const std::string* const text = plain_text(value)) scenario.about = *text;
           },
           "one line", "", "printed by `scenario list`"},
    // Already read by `choose_world`.
    TopKey{"", "world", R"("piccolo")", [](const ConfigValue&, Scenario&) {}, "a name",
           "`--world`, or the first world", "world to simulate"},
    // Read by `read_config`, which needs the world.
    TopKey{"", "config", config_example, [](const ConfigValue&, Scenario&) {},
           "the content of a configuration file", "",
           "configuration of the nodes, as with `--config`; replaces `[parameters]`"},
    TopKey{"", "hosts", "5",
           [](const ConfigValue& value, Scenario& scenario) {
             value.integer(scenario.hosts, 1, numbered_hosts_max);
           },
           "1 to 64", "",
           "faults and links are written for this many hosts, n1 to nN, of any world"},
    TopKey{"", "duration", R"("30s")", read_time<&Scenario::duration>, "a time up to 24h",
           "random, up to the world's",
           "virtual time during which faults occur, followed by a recovery phase"},
    TopKey{"", "passes", "3",
           [](const ConfigValue& value, Scenario& scenario) {
             value.integer(scenario.passes, 1, 1000);
           },
           "1 to 1000", "",
           "the faults end early, once each `must_succeed` client has exited this often"},
    TopKey{"", "same_order", "1",
           [](const ConfigValue& value, Scenario& scenario) {
             value.integer(scenario.same_order, 1, 1000);
           },
           "1 to 1000", "",
           "so many first passes of a suite get the same random bytes, whatever the seed"},
    TopKey{"", "date", "2027-03-01", read_date, "a date, with or without a time", "2026-01-01",
           "what the clocks of the hosts show at the start, in UTC"},
    TopKey{"", "recovery_timeout", R"("2m")", read_time<&Scenario::recovery_timeout>,
           "a time up to 24h", "the world's; 60s for `piccolo-run`",
           "virtual time allowed for recovery"},
    TopKey{"", "stop_timeout", R"("30s")", read_time<&Scenario::stop_timeout>, "a time up to 24h",
           "the world's; 10s for unchanged programs",
           "virtual time allowed for shutdown at the end of a run"},
    TopKey{"", "file_system", R"("posix")",
           [](const ConfigValue& value, Scenario& scenario) {
             const auto choice = one_of(value, file_system_names);
             if (choice) scenario.file_system = static_cast<FileSystem>(*choice);
           },
           "ext4-xfs or posix", "ext4-xfs for unchanged programs, otherwise posix",
           "the states that a power loss can leave"},
    TopKey{"", "heal", R"("all")", read_heal, "random, all or subset", "random",
           "hosts that recover after the faults: all, a subset, or random (each seed chooses)"},
    TopKey{"", "layout", R"("named")",
           [](const ConfigValue& value, Scenario& scenario) {
             const auto choice = one_of(value, layout_terms, layout_names);
             if (choice) scenario.layout_drawn = *choice == 1;
           },
           "named or random", "named",
           "random: each seed chooses how nodes share hosts, even if faults or links name hosts"},
    TopKey{"", "kernels", R"("default")",
           [](const ConfigValue& value, Scenario& scenario) {
             const auto choice = one_of(value, kernel_terms, kernel_names);
             if (choice) scenario.usual_kernels = *choice == 1;
           },
           "random or default", "random",
           "default: Linux defaults for TCP; random: each seed chooses the settings"},
    TopKey{"", "starts", R"("cold")",
           [](const ConfigValue& value, Scenario& scenario) {
             const auto choice = one_of(value, start_names, start_names);
             if (choice) scenario.saved_starts = *choice == 1;
           },
           "cold or saved", "", "deprecated, and without effect: programs always start cold"},
    TopKey{"", "order", R"("mixed")", read_order, "mixed, fifo, random or pct(D), D from 1 to 16",
           "mixed", "order in which ready tasks run; mixed: each seed chooses one"},
    TopKey{"", "lateness", "false",
           [](const ConfigValue& value, Scenario& scenario) { value.boolean(scenario.lateness); },
           "true or false", "true; false in a repro file",
           "lets C++ processes run their tasks late, as a busy event loop does"},
    TopKey{"", "buggify", "true",
           [](const ConfigValue& value, Scenario& scenario) { value.boolean(scenario.buggify); },
           "true or false", "true", "enables the `buggify` probes in the programs under test"},
    TopKey{"", "branches", R"(["1.5s seed 77"])", read_branches, "a list of times and seeds", "",
           "from each of these times on, the run has the random choices of another seed"},
    TopKey{"", "known", R"(["lost write"])", read_known, "a list of regular expressions", "",
           "failures that are counted, but do not fail a campaign"},
    TopKey{"", "iterations_max", "20000000", read_iterations_max, "a count, 0 for no limit",
           "20000000", "iterations of the event loop after which a run is unfinished"},
};

constexpr std::array old_keys{
    OldKey{{"", "about"}, "description"},    OldKey{{"", "events_max"}, "iterations_max"},
    OldKey{{"link", "spread"}, "jitter"},    OldKey{{"link", "shape"}, "distribution"},
    OldKey{{"[links]", "spread"}, "jitter"}, OldKey{{"[links]", "shape"}, "distribution"},
};

// Not in `of_top`, because it needs the file name for the places of its lines.
constexpr Key<FaultTarget> broken_key{
    "",
    "broken",
    R"(["n3 cut off"])",
    [](const ConfigValue& value, FaultTarget& into) {
      read_lines(value, into.scenario.broken, into.reading);
    },
    "a list of hosts and how: without power, cut off, paused, unheard or deaf",
    "",
    "with `heal = \"subset\"`: the hosts that do not recover, instead of random ones"};

std::span<const TopKey> top_keys() { return of_top; }

// ---- [parameters] ----

void read_parameter(const TomlValue& entry, const Parameter& parameter, Parameters& parameters,
                    Problems& problems) {
  const bool is_time = parameter.kind == Parameter::Kind::time;
  const std::string by_default = value_text(parameter);
  const std::string example = is_time ? '"' + by_default + '"' : by_default;
  const ConfigValue value(entry, parameter.name, example, problems);
  Parameter chosen = parameter;
  if (is_time) {
    Duration time(parameter.value);
    const auto limits = fmt::format("{} to {}", format_duration(Duration(parameter.min)),
                                    format_duration(Duration(parameter.max)));
    value.duration(time, Duration(parameter.min), Duration(parameter.max), limits);
    chosen.value = time.count();
  } else {
    value.integer(chosen.value, parameter.min, parameter.max);
  }
  const auto set = parameters.set(chosen.name, value_text(chosen));
  if (!set) problems.report(entry.at, set.error());
}

void read_parameters(const TomlValue& section, const WorldDescription& world, Scenario& scenario,
                     Reading& reading) {
  if (!require_section(section, reading.problems)) return;
  for (const TomlValue& entry : section.items) {
    const auto found = find_name(entry.key, world.parameters, &Parameter::name);
    if (found) {
      read_parameter(entry, world.parameters[*found], scenario.parameters, reading.problems);
    } else if (!report_misplaced(entry, "parameters", reading.known, reading.problems)) {
      reading.problems.report(entry.key_at,
                              fmt::format("the world `{}` has no parameter `{}`; {}", world.name,
                                          printable(entry.key), found.error()));
    }
  }
}

// A world that has a number of nodes gets one for each numbered host, as far as it allows.
void set_nodes_to_hosts(const TomlValue& root, const WorldDescription& world, Scenario& scenario) {
  const auto nodes = std::ranges::find(world.parameters, "nodes", &Parameter::name);
  const TomlValue* const section = root.find("parameters");
  if (scenario.hosts == 0 || nodes == world.parameters.end() ||
      (section != nullptr && section->find("nodes") != nullptr))
    return;
  const std::int64_t count = std::clamp<std::int64_t>(scenario.hosts, nodes->min, nodes->max);
  static_cast<void>(scenario.parameters.set("nodes", std::to_string(count)));
}

void read_config(const TomlValue& root, const WorldDescription& world, Scenario& scenario,
                 Problems& problems) {
  const TomlValue* const entry = root.find("config");
  if (entry == nullptr) return;
  const ConfigValue value(*entry, "config", config_example, problems);
  if (world.read_config == nullptr) {
    return value.report(
        fmt::format("the world `{}` has no configuration file; remove `config`", world.name));
  }
  const std::string* const content = value.string();
  if (content == nullptr) return;
  if (content->ends_with(".toml") && !content->contains('\n')) {
    return value.report(
        "`config` is the content of a file, not its path; paste the content, or use --config");
  }
  auto config = world.read_config(*content, "config");
  if (!config) return value.report(config.error());
  scenario.config = std::move(*config);
  if (const TomlValue* const parameters = root.find("parameters"))
    problems.report(parameters->key_at, "`config` replaces `[parameters]`; remove one of the two");
}

// ---- the whole file ----

// Reports a problem and returns null if no valid world is named.
const WorldDescription* choose_world(const TomlValue& root,
                                     std::span<const WorldDescription> worlds, Problems& problems) {
  const TomlValue* const named = root.find("world");
  if (named == nullptr) return &worlds.front();
  const std::string example = '"' + worlds.front().name + '"';
  const ConfigValue value(*named, "world", example, problems);
  const std::string* const name = value.string();
  if (name == nullptr) return nullptr;
  const auto found = find_name(*name, worlds, &WorldDescription::name);
  if (found) return &worlds[*found];
  std::string fix = found.error();
  if (root.find("repro") != nullptr) fix = "use the program that wrote this file; " + fix;
  if (*name == "programs") fix = "use `piccolo run` for this file";
  value.report(fmt::format("unknown world `{}`; {}", printable(*name), fix));
  return nullptr;
}

std::vector<KnownKey> known_keys(const WorldDescription* world) {
  std::vector<KnownKey> known(of_top.begin(), of_top.end());
  known.push_back(broken_key);
  known.insert(known.end(), link_keys().begin(), link_keys().end());
  known.insert(known.end(), fault_keys().begin(), fault_keys().end());
  known.insert(known.end(), link_end_keys().begin(), link_end_keys().end());
  known.insert(known.end(), fault_kind_keys().begin(), fault_kind_keys().end());
  known.insert(known.end(), repro_keys().begin(), repro_keys().end());
  known.insert(known.end(), disk_keys().begin(), disk_keys().end());
  for (const OldKey& key : old_keys) known.push_back(key.old);
  if (world == nullptr) return known;
  if (world->read_config == nullptr)
    std::erase_if(known, [](const KnownKey& key) { return key.name == "config"; });
  for (const ScenarioKey& key : format_of(*world).keys()) known.push_back({key.section, key.name});
  for (const Parameter& parameter : world->parameters) {
    known.push_back({"parameters", parameter.name});
  }
  return known;
}

// Tells a user who gave piccolo.toml to another program which command reads it.
void report_foreign_file(const TomlValue& entry, const WorldDescription& world,
                         Problems& problems) {
  problems.report(entry.key_at, fmt::format("the world `{}` runs no commands; use `piccolo run` "
                                            "for this file, or remove `{}`",
                                            world.name, entry.key));
}

// `world`: the chosen world, or null.
void read_entry(const TomlValue& entry, const TomlValue& root, const WorldDescription* world,
                Scenario& scenario, Reading& reading) {
  if (entry.key == "link" || entry.key == "links") return;  // read later, in this order
  if (entry.key == "faults") return read_faults(entry, scenario, reading);
  if (entry.key == "parameters") {
    if (world != nullptr) read_parameters(entry, *world, scenario, reading);
    return;
  }
  if (entry.key == "repro") return read_repro(entry, scenario, reading);
  if (entry.key == "disk") return read_disk(entry, scenario, reading);
  if (world != nullptr && format_of(*world).read_entry(entry, scenario, reading)) return;
  if (read_key(entry, top_keys(), scenario, reading.problems)) return;
  FaultTarget into{scenario, reading};
  if (read_key(entry, std::span(&broken_key, 1), into, reading.problems)) return;
  // Only the first problem is shown, and each search of `root` takes linear time.
  if (!reading.problems.would_keep(entry.key_at)) return;
  const bool has_programs = root.find("node") != nullptr || root.find("client") != nullptr;
  if (has_programs && world == nullptr) return;
  if (has_programs && format_of(*world).keys().empty())
    return report_foreign_file(entry, *world, reading.problems);
  std::vector<std::string_view> names;
  if (!entry.is_section()) names = names_of(top_keys());
  if (!entry.is_section()) names.push_back(broken_key.name);
  if (!entry.is_section() && world != nullptr) {
    for (const ScenarioKey& key : format_of(*world).keys()) {
      if (key.section.empty()) names.emplace_back(key.name);
    }
  }
  names.insert(names.end(), top_sections.begin(), top_sections.end());
  report_stray(entry, "", names, reading);
}

void limit_listed_faults(const TomlValue& root, const Scenario& scenario, Problems& problems) {
  if (scenario.repro || !scenario.listed || scenario.listed->size() <= listed_faults_max) return;
  problems.report(root.find("faults")->find("list")->at,
                  fmt::format("`list` has more than {} faults; use fewer", listed_faults_max));
}

void read_root(const TomlValue& root, const WorldDescription* world, Scenario& scenario,
               Reading& reading) {
  reading.known = known_keys(world);
  for (const TomlValue& entry : root.items) read_entry(entry, root, world, scenario, reading);
  if (const auto* const link = root.find("link")) read_link(*link, scenario, reading);
  if (const auto* const links = root.find("links")) read_links(*links, scenario, reading);
  if (world != nullptr) set_nodes_to_hosts(root, *world, scenario);
  if (world != nullptr) read_config(root, *world, scenario, reading.problems);
  limit_listed_faults(root, scenario, reading.problems);
  // A repro file names all that its run needs, and those before 0.8.0 had no lateness.
  if (scenario.repro && root.find("lateness") == nullptr) scenario.lateness = false;
  // A repro file has all faults of its run. Its times are too tight for further ones.
  auto& preemptions = scenario.profile.of(FaultKind::preempt).count_max;
  if (scenario.repro && scenario.listed && !preemptions) preemptions = 0;
}

std::string name_of(std::string_view source_name) {
  std::string_view name = source_name.substr(source_name.find_last_of('/') + 1);
  constexpr std::string_view ending = ".toml";
  if (name.ends_with(ending)) name.remove_suffix(ending.size());
  return std::string(name);
}

}  // namespace

std::expected<LoadedScenario, std::string> parse_scenario(
    std::string_view text, std::string_view source_name, std::span<const WorldDescription> worlds) {
  const std::string shown = printable(source_name, 200);
  if (worlds.empty())
    return std::unexpected(shown + ": there is no world to simulate; register one");
  Reading reading{shown, {}, {}};
  auto root = parse_toml(text);
  if (!root) {
    return std::unexpected(place(shown, root.error().at) + ": " + root.error().what);
  }
  rename_old_keys(*root, old_keys, reading.problems);
  const WorldDescription* const world = choose_world(*root, worlds, reading.problems);
  Scenario scenario(world != nullptr ? *world : worlds.front());
  scenario.name = name_of(source_name);
  if (world != nullptr) format_of(*world).resolve_secrets(*root, source_name, reading);
  read_root(*root, world, scenario, reading);
  if (world != nullptr) format_of(*world).finish_reading(*root, source_name, scenario, reading);
  if (auto problem = reading.problems.first(shown)) return std::unexpected(std::move(*problem));
  return LoadedScenario{world, std::move(scenario)};
}

std::vector<ScenarioKey> scenario_keys() {
  std::vector<ScenarioKey> keys;
  const auto add = [&keys](const auto& table) {
    for (const auto& key : table) keys.push_back(key.for_help());
  };
  add(top_keys());
  keys.push_back(broken_key.for_help());
  std::ranges::copy(linked_format().keys(), std::back_inserter(keys));
  add(link_keys());
  add(link_end_keys());
  add(disk_keys());
  add(fault_keys());
  add(fault_kind_keys());
  add(repro_keys());
  return keys;
}

}  // namespace piccolo::sim
