#pragma once

// Scenarios as TOML files. docs/reference/piccolo-toml.md describes the format.
//
// Errors are one line with file name, line and column: `wan.toml:3:9: what is wrong; the fix`. Only
// the first error of a file is reported. All functions accept any bytes.

#include <cstddef>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// A scenario that has been read from a file.
struct LoadedScenario {
  const WorldDescription* world = nullptr;  // an element of `worlds`
  Scenario scenario;
};

// Larger files are rejected.
inline constexpr std::size_t scenario_bytes_max = std::size_t{1} << 20U;

// Reads a scenario for the one of `worlds` that it names, or else for the first. `source_name` is
// the file name for messages; without directories and `.toml`, it is the scenario's name, and its
// programs start in its directory. Does not check whether the hosts in faults and links exist:
// `complaint_about(world, scenario)` does.
std::expected<LoadedScenario, std::string> parse_scenario(std::string_view text,
                                                          std::string_view source_name,
                                                          std::span<const WorldDescription> worlds);

// Text with a `/` or the ending `.toml` is the path of a file. A name such as `wan` is the file
// ./scenarios/wan.toml or, if that does not exist, a built-in scenario.
std::expected<LoadedScenario, std::string> load_scenario(std::string_view path_or_name,
                                                         std::span<const WorldDescription> worlds);

// The text that `parse_scenario` reads as an equal scenario, except for the name and the places. It
// contains the defaults of the world, so it stays the same scenario if they change. Settings
// without effect are omitted: those of random faults if faults are listed, and those of disabled
// kinds.
std::string to_toml(const Scenario& scenario, std::string_view world);

// A scenario that is part of the library, from /scenarios.
struct BuiltInScenario {
  std::string name;
  std::string about;  // one line
  std::string text;   // the whole file
};
std::vector<BuiltInScenario> built_in_scenarios();  // sorted by name

// Describes a key of scenario files, for help.
struct ScenarioKey {
  std::string section;  // empty for keys before the first section; `faults.KIND` for all kinds
  std::string name;
  std::string value;       // valid values
  std::string by_default;  // the default, in words
  std::string about;       // one line
};
std::vector<ScenarioKey> scenario_keys();

}  // namespace piccolo::sim
