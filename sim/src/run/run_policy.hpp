#pragma once

// How `sim` treats the runs of a kind of world. The defaults are those of a world written in C++.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace piccolo::sim {

struct Scenario;
struct WorldDescription;

struct RunPolicy {
  // ---- how many runs a search can afford ----

  unsigned guards = 8;        // other seeds with which a simpler case must fail, too
  unsigned other_seeds = 20;  // that tell how reliably a repro file fails
  // Shrinking first tries up to so many faults alone, and drops faults without asking the guards.
  unsigned guesses = 0;
  // Polishing ends after runs with about so many events. With several faults, each success renews
  // that.
  std::uint64_t polishing_events = UINT64_MAX;
  // A regression test has as many nearby runs as have these events together, within these limits.
  std::uint64_t nearby_events = 4'000'000;
  std::uint64_t nearby_runs_min = 40;
  std::uint64_t nearby_runs_max = 400;
  // If that gives fewer than the maximum, so many share one setup, and branch off after it.
  std::uint64_t runs_per_setup = 1;
  std::uint64_t checkpoint_events = 30'000;  // a checkpoint pays if it saves so many

  // ---- the code of the world ----

  // No check depends on another one, so a run can continue after a known failure.
  bool has_independent_checks = false;
  bool can_keep_state = true;   // between the runs of a process
  bool can_read_faults = true;  // its runs can depend on the later faults of `Simulation::scenario`

  // ---- faults ----

  // If set, the system also works without reported progress: once a client has succeeded, or the
  // clients have got so many replies.
  std::optional<std::uint64_t> replies_until_working = {};
  // The probes of clients also trigger faults on nodes.
  bool shares_client_probes = false;
  // Without `[link]`, the network is fast, and what the seed draws beyond that are faults.
  bool has_fast_network = false;
  // Records faults in `RunFacts`, and for the text of a failure even before any executable has
  // started.
  bool keeps_fault_history = false;
  bool preempts_at_random = false;                // unless the scenario forbids it
  std::uint64_t nearby_jitter_percent_max = 400;  // of the latency of links

  // ---- verdicts and reports ----

  // A campaign does not pass if the count of `Simulation::progress` stays 0.
  bool requires_progress = true;
  // The kinds of `all` need no effect, because the world is of any system, which may not feel them.
  bool has_optional_faults = false;
  // Warns of a node that exits with an error. Otherwise the world judges that itself.
  bool warns_of_exits = true;
  // Summaries list the checks of `Simulation::at_end`.
  bool lists_end_checks = true;
  // Rejects a run in which a client prints a check that nothing reads.
  bool rejects_unread_checks = true;
  // Watches for real system calls, and turns exceptions into failures. Otherwise an exception is a
  // bug of Piccolo.
  bool guards_user_code = true;
  bool debugger_hides_simulator = false;

  // ---- these depend on the scenario ----

  // The system works when its setup ends, unless it has roles or clients that say otherwise.
  bool works_after_setup = false;
  // Warns of a program that ends at once, and of a run without packets and files.
  bool warns_of_idle_programs = true;
  // The names of the nodes that are spared the faults that can lose their data.
  std::vector<std::string> trusted_nodes = {};
  // Those of them that are not `durable`, or whose restart would reset the host of a trusted node.
  std::vector<std::string> unstoppable_nodes = {};
};

// What depends on the scenario has its default.
RunPolicy policy_of(const WorldDescription& world);
RunPolicy policy_of(const WorldDescription& world, const Scenario& scenario);

}  // namespace piccolo::sim
