#pragma once

// How a seed chooses its random faults: whether seeds differ in kinds and strength, and settings
// for single kinds.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/faults.hpp"

namespace piccolo {

// `count` faults per `per` of virtual time, on average; 0 for none. At most one per 10 ms.
struct FaultRate {
  std::uint32_t count = 1;
  Duration per = std::chrono::minutes(1);  // above 0

  bool operator==(const FaultRate&) const = default;
};

// What random faults hit, and when. Empty members leave the choice to the seed.
struct FaultAim {
  // Each fault hits one of these: "nodes" (the choice without any aim), "clients", "all" (all nodes
  // at once), a role, or a host or process whose name matches a pattern of fnmatch(3). Empty: one
  // fault in three hits a role, if the world has any.
  std::vector<std::string> targets = {};
  std::string files = {};         // as in `Fault`
  std::string probe = {};         // each fault begins just after this probe
  std::string place = "targets";  // of `targets`, for messages: "piccolo.toml:7:11"

  // Ignores the place.
  bool operator==(const FaultAim& other) const {
    return targets == other.targets && files == other.files && probe == other.probe;
  }
};

// Settings for one kind.
struct KindProfile {
  // If not set, the default rate, or with `swarm` a random one. With `swarm`, some seeds still do
  // not use the kind at all.
  std::optional<FaultRate> rate = std::nullopt;
  // Faults of the kind begin in [from, until), and never after the fault phase.
  Duration from{0};
  Duration until = Duration::max();
  std::optional<std::uint32_t> count_max = std::nullopt;  // in one run
  FaultAim aim = {};      // its members replace those of `FaultProfile::aim`
  std::string form = {};  // only faults whose line in `fault_lines` contains this text
  // If `longest` is not 0, faults last for a time in this range, or until the fault phase ends.
  Duration shortest{0};
  Duration longest{0};

  bool operator==(const KindProfile&) const = default;
};

struct FaultProfile {
  // True: each seed chooses some of the kinds, and a frequency and duration for each ("Swarm
  // testing", Groce and others, ISSTA 2012). Use it if faults hide each other's effects.
  // False: see `steady`. Themes find planted bugs sooner (docs/results/benchmarks.md).
  bool swarm = false;
  // Half of the crashes, power losses and pauses begin at a step of the program (see `Moment`), or
  // up to 8 ms later. Bugs between two adjacent steps are rarely found at random times.
  bool at_steps = true;
  std::array<KindProfile, fault_kinds> kinds{};
  // At most this many hosts of nodes are faulty at a time; 0: no limit. It also applies to listed
  // faults. docs/reference/faults.md says when a host counts as faulty.
  std::uint32_t hosts_max = 0;
  static constexpr std::uint32_t minority = UINT32_MAX;   // for `hosts_max`: less than half of them
  std::optional<std::uint32_t> count_max = std::nullopt;  // of faults in one run, without upgrades
  FaultAim aim = {};
  // True: faults come at an even rate from time 0. False: most seeds wait until the system works,
  // and have one theme (docs/reference/random-faults.md); a swarm only waits.
  bool steady = false;

  KindProfile& of(FaultKind kind) noexcept { return kinds[static_cast<std::size_t>(kind)]; }
  const KindProfile& of(FaultKind kind) const noexcept {
    return kinds[static_cast<std::size_t>(kind)];
  }

  bool operator==(const FaultProfile&) const = default;
};

// Returns what is wrong with a profile and how to fix it, in one line; empty if it is valid. A
// window after the end of the fault phase is valid, but has no faults.
std::string complaint_about(const KindProfile& profile);

}  // namespace piccolo
