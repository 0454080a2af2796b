#pragma once

// How `sim` treats the runs of a kind of world. The defaults are those of a world written in C++.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace piccolo::sim {

struct Scenario;
struct WorldDescription;

enum class WorldKind : std::uint8_t {
  cpp,            // written in C++, even if it also starts executables
  user_programs,  // a user's `WorldDescription` with `runs_programs`
  programs,       // that of `piccolo run`
  stress_test,    // that of `piccolo stress`, whose one program may end at once
};

struct RunPolicy {
  // The hosts of a section with `may_lose`.
  struct Losable {
    std::vector<std::string> hosts;
    std::size_t most = 0;
  };

  WorldKind kind = WorldKind::cpp;

  // Such a world is of an arbitrary system, whose checks are independent of each other. It judges
  // exits and progress itself. Its network is fast unless a fault slows it, and its threads are
  // preempted.
  bool runs_programs() const noexcept { return kind != WorldKind::cpp; }
  // C++ code of the user can throw, make real system calls, keep state between runs, and read the
  // planned faults.
  bool has_user_code() const noexcept {
    return kind == WorldKind::cpp || kind == WorldKind::user_programs;
  }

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

  // ---- faults ----

  // If set, the system also works without reported progress: once a client has succeeded, or the
  // clients have got so many replies.
  std::optional<std::uint64_t> replies_until_working = {};
  std::uint64_t nearby_jitter_percent_max = 400;  // of the latency of links

  // ---- these depend on the scenario ----

  // The system works when its setup ends, unless it has roles or clients that say otherwise.
  bool works_after_setup = false;
  // The names of the nodes that are spared the faults that can lose their data.
  std::vector<std::string> trusted_nodes = {};
  // Those of them that are not `durable`. Only a fault line that names one of them stops it.
  std::vector<std::string> not_durable_nodes = {};
  // Nodes that nothing stops, because their restart would reset the host of a trusted node.
  std::vector<std::string> unstoppable_nodes = {};
  std::vector<Losable> losable = {};
  // Whether a node has `may_exit = false`. Nearly every server exits if its port is taken, so the
  // fault `port-taken` must then be asked for.
  bool forbids_exits = false;
};

// What depends on the scenario has its default.
RunPolicy policy_of(const WorldDescription& world);
RunPolicy policy_of(const WorldDescription& world, const Scenario& scenario);

}  // namespace piccolo::sim
