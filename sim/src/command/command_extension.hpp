#pragma once

// What a kind of world adds to the command line. The default is that of a C++ world.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "piccolo/sim/scenario_file.hpp"

namespace piccolo::args {
class Command;
}

namespace piccolo::sim {

struct CampaignOptions;
struct ChosenWorld;
struct RunTotals;
struct WorldFlags;

// The options of an extension as typed, by their long names.
using ExtensionFlags = std::map<std::string, std::vector<std::string>>;

// As in `RunnerOptions`.
struct RunLimit {
  Duration patience{0};
  bool ends_slow_runs = true;
};

// All functions that see user input may throw `UsageError`.
class CommandExtension {
 public:
  virtual ~CommandExtension() = default;

  // Called after all other commands were added. `called` is how the program was started.
  virtual void add_commands(args::Command&, int& /*exit_code*/,
                            const std::string& /*called*/) const {}
  // Called for each command that selects a world, after its other options were added.
  virtual void add_flags(args::Command& /*command*/, ExtensionFlags&) const {}
  // Called before the other options are applied. Sets `flags` of the result to its own options.
  virtual void apply_flags(const WorldFlags&, ChosenWorld&) const {}
  // If `flags.scenario` is a bundle: its scenario. Its files are the current tree from then on.
  virtual std::optional<LoadedScenario> open_bundle(const WorldFlags& /*flags*/,
                                                    std::span<const WorldDescription>) const {
    return std::nullopt;
  }

  // Called before a command runs seeds. It may run the world within the limit, to complete the
  // scenario. Returns the options that can spare another process these runs.
  virtual std::string complete_scenario(ChosenWorld&, const RunLimit&) const { return {}; }

  // Called between runs and their results. Adds the secrets in the files that they have read.
  virtual void add_secrets_of_inputs(const Scenario&) const {}
  // Called after a campaign without failures. Adds to its totals whether its checks can fail. The
  // default has the control runs of a C++ world.
  virtual void test_checks(const WorldDescription& world, const Scenario& scenario,
                           const CampaignOptions& campaign, RunTotals& totals) const;
  // Called after a campaign in which every seed has failed. Returns lines for its summary.
  virtual std::string explain_failures(const WorldDescription&, const Scenario&,
                                       const CampaignOptions&) const {
    return {};
  }
};

const CommandExtension& commands_of(const WorldDescription& world);
// The distinct ones of these worlds.
std::vector<const CommandExtension*> commands_of(std::span<const WorldDescription> worlds);

}  // namespace piccolo::sim
