#pragma once

// Faults of the kind `preempt`. The kernel for existing programs chooses them while the programs
// run, so unlike other faults they are not known in advance. This is what it shares with `sim`.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::detail {

// A thread is stopped when it passes a point for the nth time, counted from a virtual time.
struct Preemption {
  ProcessId process = 0;
  int thread = 0;
  std::string point;      // a system call, or a file and an offset: "write", "server+0x11a9"
  bool is_after = false;  // after the system call, and not before it
  Duration from{0};
  std::uint64_t nth = 1;
  Duration length{0};
};

// The finest kind of point at which a run preempts threads. See docs/internals/scheduler.md.
enum class PreemptionDepth : std::uint8_t { nothing, wakes, calls, atomics, accesses, point };

struct PreemptionDepths {
  static PreemptionDepths of_seed(std::uint64_t seed) noexcept;

  struct Turn {
    PreemptionDepth depth = PreemptionDepth::nothing;
    std::uint64_t number = 0;  // of earlier seeds with that depth
  };

  Turn in_campaign;
  Turn in_stress_test;
};

struct Preemptions {
  struct Made {
    Preemption what;
    TimePoint at;
    bool is_listed = false;
    std::vector<std::string> explanation = {};  // where the thread was, and what ran meanwhile
  };
  // Further ones are counted, but not kept.
  static constexpr std::size_t made_max = 5000;

  // ---- set before the programs start ----
  std::uint64_t random_max = UINT64_MAX;
  std::optional<PreemptionDepths> depths;
  std::vector<Preemption> listed;
  std::set<ProcessId> spared;
  // Random preemptions in code are costly, and spare these nodes, and the short tools of these
  // clients.
  std::set<ProcessId> trusted;
  std::set<ProcessId> clients;
  // One program runs alone, and only its schedules are tested.
  bool is_stress_test = false;
  // Whether to explain listed preemptions, which is slow but does not change the run.
  bool explains = false;
  std::function<void(const Made&)> began;
  std::function<void(const Made&)> ended;

  // Of the faults `Stall` that are in place. Each removes its own.
  struct Stalled {
    std::uint64_t calls_left = 0;
    Duration until{0};  // as `now` counts
  };
  std::map<ProcessId, Stalled> stalls;

  std::vector<Made> made;
  std::shared_ptr<void> scheduler;  // the kernel's state

  // One of `depths`, or of those of the seed if they are not set.
  PreemptionDepths::Turn turn(std::uint64_t seed) const noexcept;

  static Preemptions& of(const World& world) noexcept;
  // For these, `env` must be that of a simulated process.
  static Preemptions& of(Env& env) noexcept;
  static ProcessId process_of(Env& env) noexcept;
  static std::uint64_t seed_of(Env& env) noexcept;
  // The time of the world, and not that of the host's clock. Empty during the set-up.
  static std::optional<Duration> now(Env& env) noexcept;
  // Count a preemption as injected, and as observed.
  static void count(Env& env, Duration length) noexcept;
  static void count_effects(Env& env, std::uint64_t effects) noexcept;
  static void count_stall(Env& env) noexcept;
};

}  // namespace piccolo::detail
