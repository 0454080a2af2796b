// Writes the result of shrinking as a scenario file.

#include <fmt/format.h>

#include "piccolo/sim/detail/shrink.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "results/shell_word.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

std::string count(std::uint64_t number, std::string_view what) {
  return fmt::format("{} {}{}", number, what, number == 1 ? "" : "s");
}

std::string origin(const ShrinkResult& result, std::string_view world) {
  const ShrinkSize& before = result.before;
  const ShrinkSize& after = result.after;
  return fmt::format("# Shrunk from seed {} of the world {}: {} to {}, {} to {}, {} to {}.\n",
                     result.scenario.repro->seed, world, count(before.faults, "fault"),
                     after.faults, count(before.hosts, "host"), after.hosts,
                     format_duration(before.duration), format_duration(after.duration));
}

std::string sureness(const ShrinkResult& result) {
  if (result.others == 0) return {};
  return fmt::format("# Fails with {} of {} other seeds.\n", result.others_broken, result.others);
}

std::string cut_short(const ShrinkResult& result) {
  switch (result.end) {
    case ShrinkEnd::smallest:
      return {};
    case ShrinkEnd::runs_max:
      return "# Stopped at the run limit: a simpler run may fail as well.\n";
    case ShrinkEnd::time_budget:
      return "# Stopped at the time budget: a simpler run may fail as well.\n";
    case ShrinkEnd::interrupted:
      return "# Interrupted: a simpler run may fail as well.\n";
  }
  return {};
}

}  // namespace

std::string repro_toml(const ShrinkResult& result, std::string_view world, std::string_view program,
                       std::string_view file) {
  const Violation& violation = result.violation;
  const std::string detail = cut_line(violation.headline(), 300);
  return fmt::format("# `{}` fails at {}{}{}\n", violation.invariant, format_duration(violation.at),
                     detail.empty() ? "" : ": ", detail) +
         origin(result, world) + sureness(result) + cut_short(result) +
         fmt::format("# Run it: {} replay {}\n", program, shell_word(file)) +
         (result.scenario.programs.nodes.empty()
              ? "\n"
              : "# That runs the commands below: trust this file as you would a script.\n\n") +
         to_toml(result.scenario, world);
}

}  // namespace piccolo::sim
