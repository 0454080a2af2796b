#pragma once

// What `sim` shares with the kernel for existing programs about saved starts. See
// docs/internals/saved-starts.md.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "piccolo/core/env.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::detail {

struct SavedStarts {
  // Later starts of an interpreter in one node or client are cold. Few runs could share them.
  static constexpr std::uint64_t per_program_max = 8;

  // Set before the programs start. Runs of one epoch share their starts. Empty: all are cold.
  std::optional<std::uint64_t> epoch;
  std::uint64_t used = 0;
  std::map<ProcessId, std::uint64_t> used_by;
  std::shared_ptr<void> attempts;  // the kernel's state

  static SavedStarts& of(const World& world) noexcept;
  // `env` must be that of a simulated process.
  static SavedStarts& of(Env& env) noexcept;
  static FaultCounts& fault_counts(Env& env) noexcept;
};

}  // namespace piccolo::detail
