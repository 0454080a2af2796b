#pragma once

// The one way in which another component adds keys, flags and policies to a kind of world.
// `programs/` uses it for piccolo.toml. The defaults are those of a world written in C++.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/scenario_file.hpp"
#include "run/input_digests.hpp"

namespace piccolo::args {
class Command;
}

namespace piccolo {
struct TomlValue;
}

namespace piccolo::sim {
struct CampaignOptions;
struct ChosenWorld;
struct Reading;
struct RunTotals;
struct ShrinkResult;
class TomlWriter;
struct WorldFlags;

// The options of an extension as typed, by their long names.
using ExtensionFlags = std::map<std::string, std::vector<std::string>>;

struct RunPolicy {
  // ---- how many runs a search can afford ----
  unsigned guards = 8;        // other seeds with which a simpler case must fail, too
  unsigned other_seeds = 20;  // that tell how reliably a repro file fails
  // Shrinking first tries this many guesses, and drops faults without asking the guards.
  unsigned guesses = 0;
  // Polishing ends after this many runs, unless it has removed a fault meanwhile.
  std::uint64_t polishing_runs = UINT64_MAX;
  std::uint64_t nearby_runs_max = 400;
  std::uint64_t nearby_jitter_percent_max = 400;  // of the latency of links
  bool preempts_at_random = false;                // unless the scenario forbids it
  // So many other seeds and nearby runs share one setup, and branch off after it.
  std::uint64_t runs_per_setup = 1;
  std::uint64_t checkpoint_events = 30'000;  // a checkpoint pays if it saves so many
  // The code of the world can keep state between runs, and can read the faults of its scenario.
  bool can_keep_state = true;
  bool can_read_faults = true;
  // No check depends on another one, so a run can continue after a known failure.
  bool has_independent_checks = false;
  // The programs do not know the simulator: only clients have probes, they need not report their
  // progress, and a debugger hides the simulator's frames.
  bool has_opaque_programs = false;
};

// What runs have looked for that their bundle does not have.
struct MissingInputs {
  std::string warnings;      // whole lines
  bool lacks_files = false;  // that exist, so a pass means nothing
};
}  // namespace piccolo::sim

namespace piccolo::detail {

// Has no state. All functions that see user input may throw `sim::UsageError`.
class WorldExtension {
 public:
  WorldExtension() = default;
  WorldExtension(const WorldExtension&) = delete;
  WorldExtension& operator=(const WorldExtension&) = delete;
  virtual ~WorldExtension() = default;

  // ---- scenario files ----

  virtual std::span<const sim::ScenarioKey> keys() const { return {}; }
  // Returns false if this entry of the top level is none of its keys or sections.
  virtual bool read_entry(const TomlValue& /*entry*/, sim::Scenario&, sim::Reading&) const {
    return false;
  }
  virtual void finish_reading(const TomlValue& /*root*/, std::string_view /*file*/, sim::Scenario&,
                              sim::Reading&) const {}
  // Called after the keys of the top level, and before the first section.
  virtual void write(const sim::Scenario&, sim::TomlWriter&) const {}

  // ---- the command line ----

  // Called after all other commands were added. `called` is how the program was started.
  virtual void add_commands(args::Command&, int& /*exit_code*/,
                            const std::string& /*called*/) const {}
  // Called for each command that selects a world, after its other options were added.
  virtual void add_flags(args::Command& /*command*/, sim::ExtensionFlags&) const {}
  // Called before the other options are applied. Sets `flags` of the result to its own options.
  virtual void apply_flags(const sim::WorldFlags&, sim::ChosenWorld&) const {}

  // ---- the files that a run reads ----

  // Those that the scenario names, as absolute paths.
  virtual std::vector<std::string> input_files(const sim::Scenario&) const { return {}; }
  virtual sim::Project project_of(const sim::Scenario&) const { return {}; }
  // Prepares a scenario for a repro file in this absolute directory, or for one that can be stored
  // anywhere. Returns false if the file cannot hold all of it.
  virtual bool prepare_repro(sim::Scenario&,
                             const std::optional<std::string>& /*directory*/) const {
    return true;
  }

  // ---- bundles ----

  // If `flags.scenario` is a bundle: its scenario. Its files are the current tree from then on.
  virtual std::optional<sim::LoadedScenario> open_bundle(
      const sim::WorldFlags& /*flags*/, std::span<const sim::WorldDescription>) const {
    return std::nullopt;
  }
  // Writes one into the directory of a failure. Returns lines for the list of what is there.
  virtual std::string save_bundle(const sim::ChosenWorld&, const sim::ShrinkResult&,
                                  const std::string& /*directory*/,
                                  const std::string& /*called*/) const {
    return {};
  }
  virtual sim::MissingInputs missing_inputs() const { return {}; }

  // ---- runs ----

  virtual sim::RunPolicy policy() const { return {}; }
  // Whether the setup of this scenario ends only when the system is up.
  virtual bool waits_until_ready(const sim::Scenario&) const { return false; }
  // Whether the node with this name is spared the faults that can lose its data.
  virtual bool is_trusted(const sim::Scenario&, std::string_view /*node*/) const { return false; }
  // Called after a campaign without failures. Adds to its totals whether its checks can fail.
  virtual void test_checks(const sim::WorldDescription&, const sim::Scenario&,
                           const sim::CampaignOptions&, sim::RunTotals&) const {}
  // Called after a campaign in which every seed has failed. Returns lines for its summary.
  virtual std::string explain_failures(const sim::WorldDescription&, const sim::Scenario&,
                                       const sim::CampaignOptions&) const {
    return {};
  }
};

}  // namespace piccolo::detail

namespace piccolo::sim {

using piccolo::detail::WorldExtension;

// One with the defaults, if the world has none.
const WorldExtension& extension_of(const WorldDescription& world);
// The distinct extensions of these worlds.
std::vector<const WorldExtension*> extensions_of(std::span<const WorldDescription> worlds);
// For the public functions that get no world, such as `to_toml`: the extension that owns
// `Scenario::programs`, if this program links it, and otherwise the default.
const WorldExtension& linked_extension();

}  // namespace piccolo::sim

// Defined by the library `program_file`. The name is not mangled, so that CMake can pass it to the
// linker.
extern "C" [[gnu::weak]] const piccolo::detail::WorldExtension* piccolo_program_file_extension();
