#pragma once

// The kinds of faults, and their counters. faults.hpp has the faults themselves.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace piccolo {

// All kinds, and their names in text. Never change their order: random draws depend on the position
// of a kind.
#define PICCOLO_FAULT_KINDS(KIND)        \
  KIND(refuse, "refuse")                 \
  KIND(delay, "delay")                   \
  KIND(hup, "hup")                       \
  KIND(partition, "partition")           \
  KIND(crash, "crash")                   \
  KIND(power_loss, "power-loss")         \
  KIND(loss, "loss")                     \
  KIND(duplicate, "duplicate")           \
  KIND(reorder, "reorder")               \
  KIND(hold, "hold")                     \
  KIND(throttle, "throttle")             \
  KIND(swizzle, "swizzle")               \
  KIND(pause, "pause")                   \
  KIND(clock_step, "clock-step")         \
  KIND(clock_drift, "clock-drift")       \
  KIND(port_taken, "port-taken")         \
  KIND(no_descriptors, "no-descriptors") \
  KIND(short_io, "short-io")             \
  KIND(names, "names")                   \
  KIND(slow_disk, "slow-disk")           \
  KIND(disk_error, "disk-error")         \
  KIND(full_disk, "full-disk")           \
  KIND(torn_write, "torn-write")         \
  KIND(damage, "damage")                 \
  KIND(new_disk, "new-disk")             \
  KIND(ignored_sync, "ignored-sync")     \
  KIND(read_error, "read-error")         \
  KIND(upgrade, "upgrade")               \
  KIND(filter, "filter")                 \
  KIND(dead_flow, "dead-flow")           \
  KIND(dead_address, "dead-address")     \
  KIND(new_address, "new-address")       \
  KIND(suspend, "suspend")               \
  KIND(preempt, "preempt")               \
  KIND(recreate, "recreate")             \
  KIND(stop, "stop")                     \
  KIND(action, "action")

#define PICCOLO_ENUMERATOR(kind, name) kind,
enum class FaultKind : std::uint8_t { PICCOLO_FAULT_KINDS(PICCOLO_ENUMERATOR) };
#undef PICCOLO_ENUMERATOR

#define PICCOLO_COUNT(kind, name) +1  // NOLINT(bugprone-macro-parentheses): terms of a sum
inline constexpr std::size_t fault_kinds = 0 PICCOLO_FAULT_KINDS(PICCOLO_COUNT);
#undef PICCOLO_COUNT

std::string_view fault_kind_name(FaultKind kind) noexcept;
std::optional<FaultKind> parse_fault_kind(std::string_view name) noexcept;

// `injected` counts how often a fault was put in place, `observed` how often it affected a node or
// its kernel.
struct FaultCount {
  std::uint64_t injected = 0;
  std::uint64_t observed = 0;
};

class FaultCounts {
 public:
  FaultCount& operator[](FaultKind kind) noexcept {
    return counts_[static_cast<std::size_t>(kind)];
  }
  const FaultCount& operator[](FaultKind kind) const noexcept {
    return counts_[static_cast<std::size_t>(kind)];
  }
  void add(const FaultCounts& other) noexcept {
    for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
      counts_[kind].injected += other.counts_[kind].injected;
      counts_[kind].observed += other.counts_[kind].observed;
    }
  }

 private:
  std::array<FaultCount, fault_kinds> counts_{};
};

}  // namespace piccolo
