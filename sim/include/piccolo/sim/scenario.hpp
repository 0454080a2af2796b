#pragma once

// Everything that determines a run, besides the world's code and the seed: parameters, faults,
// links, duration and recovery. A value; created from the command line or a file
// (docs/reference/piccolo-toml.md).

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/net_sim/options.hpp"
#include "piccolo/sim/fault_plan.hpp"
#include "piccolo/sim/fault_profile.hpp"
#include "piccolo/sim/fault_set.hpp"
#include "piccolo/sim/parameters.hpp"
#include "piccolo/sim/programs.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::detail {
struct SuitePass;
}

namespace piccolo::sim {

// The hosts that recover after the fault phase, and must then make progress.
enum class Heal : std::uint8_t {
  drawn,  // the seed chooses `all` or, if the world calls `core_of`, `core` in half of the runs
  all,
  core,  // the seed chooses the hosts; the others stay isolated, paused or without power
};

// The link from one host to another, by their names.
struct LinkRule {
  std::string from;
  std::string to;
  LinkOptions options;
  std::string place = "link";  // for messages: "wan.toml:7:3"

  // Ignores the place.
  bool operator==(const LinkRule& other) const {
    return from == other.from && to == other.to && options == other.options;
  }
};

// For a scenario that `shrink` wrote: the failure that it reproduces.
struct Repro {
  std::uint64_t seed = 0;  // for everything that the scenario does not fix
  std::string invariant;   // that failed
  bool breaks = false;     // expected in regression tests: true if it must still fail
  std::string cause = {};  // as in `Violation`
  // Of everything that existing programs have read, by path. Relative paths begin at the directory
  // of the first node.
  std::map<std::string, std::string> digests = {};
  std::optional<std::uint64_t> trace_hash = {};
  std::string version = {};  // of Piccolo
  std::string check = {};    // the name of the failed check in `RunTotals::checks`, if it has one
  // The limits that the campaign had set, for runs near this one; 0 if it had none.
  std::uint32_t faults_max = 0;
  Duration lasts_max{0};
  bool is_cut_short = false;  // shrinking was, so the failure may not need all faults

  bool operator==(const Repro&) const = default;
};

struct Scenario {
  // From `at` on, the run has the random choices of `seed`, as with `Reseed`.
  struct Branch {
    Duration at{0};
    std::uint64_t seed = 0;

    bool operator==(const Branch&) const = default;
  };

  // A control run tests the test. Most do so much harm to the nodes that sound checks must fail.
  enum class Control : std::uint8_t {
    none,
    data_loss,   // halfway through the fault phase, all nodes restart without their data
    nodes_down,  // after a fifth of the fault phase, all nodes are killed for good
    no_faults,   // no fault can excuse a node that exits by itself
  };

  // What a file has stated, even if it is the default. That does not change any run.
  struct Stated {
    bool fault_kinds = false;

    bool operator==(const Stated&) const noexcept { return true; }
  };

  // The defaults of the world.
  explicit Scenario(const WorldDescription& world)
      : parameters(world.parameters), faults(world.faults), storage(world.storage) {}

  std::string name;   // name of the scenario file; empty if there is none
  std::string about;  // one line
  Parameters parameters;
  // Duration of the fault phase; a recovery phase follows. If not set, the seed chooses it: mostly
  // half of the world's duration, sometimes all of it.
  std::optional<Duration> duration;
  FaultSet faults;       // kinds of random faults
  FaultProfile profile;  // their frequency
  bool storage;          // as in `WorldDescription`
  // Exactly these faults instead of random ones. They name hosts and processes of the world.
  std::optional<std::vector<ListedFault>> listed;
  std::optional<LinkOptions> link;  // all links; if not set, the world or the seed chooses them
  std::vector<LinkRule> links;      // single links; override `link`
  std::optional<DiskOptions> disk;  // all disks; if not set, the world or the seed chooses them
  std::optional<ReadyOrder> order;  // if not set, the seed chooses one
  bool lateness = true;             // see `WorldOptions::lateness`
  Heal heal = Heal::drawn;
  // With `Heal::core`: the hosts that do not recover, and how they stay faulty ("n3 cut off"). If
  // empty, the seed chooses them.
  std::vector<ListedFault> broken;
  // True: the seed chooses how nodes share hosts (`Simulation::hosts_are_named` is false) even if
  // faults or links name hosts. These names are then only valid for one seed.
  bool layout_drawn = false;
  bool usual_kernels = false;  // true: Linux defaults; false: the seed chooses kernel settings
  bool buggify = true;         // enables the `buggify` probes
  // A run fails as endless after this many iterations of the event loop; 0 for no limit.
  std::uint64_t events_max = 20'000'000;
  std::optional<Repro> repro;
  // If not set, these three are left to the world.
  std::optional<Duration> recovery_timeout;  // for all `eventually` conditions
  std::optional<Duration> stop_timeout;      // see `Simulation::set_stop_patience`
  std::optional<FileSystem> file_system;
  // If not 0, `n1` to `nN` in faults and links also stand for the hosts of a world that has other
  // names, or fewer hosts. Faults and links that cannot be placed are left out, with a warning.
  std::uint32_t hosts = 0;
  Programs programs;
  // Regular expressions. A failure that matches one is no violation; see `RunTotals::known`.
  std::vector<std::string> known;
  // The configuration file of the nodes, for a world that has `read_config`. Unless it is empty, it
  // replaces `parameters`: the run has none.
  std::string config;
  std::vector<Branch> branches;  // sorted by time
  std::optional<WallTime> date;  // of the hosts' clocks at the start; if not set, the world's
  // Deprecated, and without effect: programs always start cold. Files of 0.4.0 can have it.
  std::optional<bool> saved_starts;
  // For control runs, and not in files: a bit for each `FaultSet::Family` whose faults are planned,
  // but not injected.
  std::uint64_t dropped_families = 0;
  // If not 0, the fault phase ends before its `duration` once each `must_succeed` client has exited
  // this often, or once no fault has been active for the `recovery_timeout`.
  std::uint32_t passes = 0;
  // For Piccolo's own components, and not in files. If it is set, some seeds are paced or sweep.
  std::shared_ptr<const piccolo::detail::SuitePass> measured_pass = nullptr;
  Control control = Control::none;  // commands set it for their control runs; not in files
  Stated stated = {};
  // So many first passes of each test suite get the same random bytes, whatever the seed. A runner
  // that shuffles its cases then keeps their order.
  std::uint32_t same_order = 0;

  bool operator==(const Scenario&) const = default;
};

// Whether the seed chooses the parameters and the duration that the scenario does not set. If the
// scenario names hosts or times, the defaults of the world are used instead.
bool draws_sizes(const Scenario& scenario);
// Sets the parameters and the duration that this seed chooses. The run of the seed does not change.
Scenario settled(const WorldDescription& world, Scenario scenario, std::uint64_t seed);

// Returns what is wrong with the scenario for this world, such as unknown hosts, in one line that
// names the place and says how to fix it; nothing if the scenario is valid. Builds the world (with
// the seed of `repro`, if set), but does not run it.
std::optional<std::string> complaint_about(const WorldDescription& world, const Scenario& scenario);

// The kinds of faults that can occur in a run.
FaultSet enabled_faults(const Scenario& scenario);
// The enabled kinds that the user requested explicitly: in a list of kinds, as a listed fault, or
// with a rate. Defaults of the world do not count.
FaultSet demanded_faults(const WorldDescription& world, const Scenario& scenario);

}  // namespace piccolo::sim
