#pragma once

// Runs one seed, for `replay` and `sim --seed`.

#include <functional>

#include "command/log_flags.hpp"
#include "command/report_flags.hpp"
#include "command/world_flags.hpp"
#include "results/report.hpp"

namespace piccolo::sim {

struct SingleRunFlags : WorldFlags, ReportFlags {
  LogFlags log;
  bool json = false;
  bool verbose = false;
  bool quiet = false;  // standard output is used for an export
  bool no_fork = false;
  bool as_test = false;  // see `judge_repro`
  std::optional<std::string> nearby_runs;
  std::optional<std::string> seed_timeout;  // only of `replay`
  std::optional<std::string> follow;        // a text, whose path is printed in place of the log
};

// The value of --seed-timeout; zero for `none`.
Duration parse_seed_timeout(std::string_view text);

void add_output_flags(args::Command& command, SingleRunFlags& flags);

CampaignHead head_of(const std::string& called, const ChosenWorld& chosen, const SeedRange& seeds,
                     bool strict);

// Prints the log and the result; with `json`, only the result; with `quiet`, nothing. Returns the
// exit code.
int run_single(const std::string& called, const SingleRunFlags& flags,
               std::span<const WorldDescription> worlds, std::uint64_t seed, bool strict);

// Calls `run` in a separate process, except with --no-fork or --break, which are for debuggers. A
// crash in that process is reported as a violation, and --seed-timeout ends it. Returns the exit
// code.
int run_guarded(const std::string& called, const SingleRunFlags& flags,
                std::span<const WorldDescription> worlds, std::uint64_t seed,
                const std::function<int()>& run);

}  // namespace piccolo::sim
