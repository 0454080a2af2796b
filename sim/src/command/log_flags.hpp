#pragma once

// The options that select what `replay` and `sim --seed` print of a run's log.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "command/world_flags.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/detail/log_printer.hpp"

namespace piccolo::sim {

struct BreakAt {
  std::optional<std::uint64_t> event;  // none: at the failure
};

// In a program that uses RPC, the requests say more than the connections.
std::string default_detail();

struct LogFlags {
  std::string log_level = "debug";
  std::string detail = default_detail();
  std::optional<std::string> around;
  std::optional<std::string> until;
  std::vector<std::string> hosts;
  bool step = false;
  std::optional<BreakAt> break_at;
};

void add_log_level_flag(args::Command& command, LogFlags& flags);
// All but --step and --break.
void add_log_selection_flags(args::Command& command, LogFlags& flags);
void add_log_flags(args::Command& command, LogFlags& flags);

// Reads a time since the start of a run. Throws UsageError.
TimePoint time_in(std::string_view option, std::string_view text);

// The options for printing to standard output. Throws UsageError for invalid values, and for hosts
// that the world does not have with this seed.
LogOptions log_options(const LogFlags& flags, const ChosenWorld& chosen, std::uint64_t seed);

}  // namespace piccolo::sim
