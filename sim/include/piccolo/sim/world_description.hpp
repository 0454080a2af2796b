#pragma once

// Describes a world to simulate. You write it, and `run` creates a command line from it.

#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/sim/fault_set.hpp"
#include "piccolo/sim/parameters.hpp"

namespace piccolo::detail {
class WorldExtension;
}

namespace piccolo::sim {

class Simulation;

struct WorldDescription {
  std::string name;   // as in `--world NAME`
  std::string about;  // one line
  std::vector<Parameter> parameters;
  // Adds the hosts, nodes, clients and invariants of one run. Called for each seed, in
  // several processes, so it must not depend on anything that it changed outside the simulation.
  std::function<void(Simulation&)> build;
  // Defaults; scenarios and the command line can override them:
  Duration duration = std::chrono::seconds(30);  // longest fault phase; seeds choose it
  FaultSet faults = FaultSet::all();
  // The nodes keep files (`Env::storage`): seeds also choose disks and faults of disks.
  bool storage = false;
  // `build` starts the commands in `Scenario::programs`: scenarios can list them, and the command
  // line has `--node` and `--client`.
  bool runs_programs = false;
  // For Piccolo's own components: adds keys, flags and policies. It must outlive the world.
  const piccolo::detail::WorldExtension* extension = nullptr;
  // If set, the command line has `--config FILE`, and scenarios have the key `config`. Gets the
  // content and the name of the file. Returns the text for `Scenario::config`, which must be a
  // valid content, too; or one line that says what is wrong.
  std::expected<std::string, std::string> (*read_config)(std::string_view content,
                                                         std::string_view file) = nullptr;
};

}  // namespace piccolo::sim
