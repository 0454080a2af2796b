#include "command/out/other_causes.hpp"

#include <cstddef>
#include <string_view>

#include "search/run_seeds.hpp"

namespace piccolo::sim {
namespace {

// Matches the line with any other numbers in it.
std::string pattern_of_line(std::string_view line) {
  constexpr std::string_view any_digits = "[0-9]+";
  std::string pattern = "^";
  for (const char c : line) {
    if (c >= '0' && c <= '9') {
      if (!pattern.ends_with(any_digits)) pattern += any_digits;
      continue;
    }
    if (std::string_view(R"(\^$.|?*+()[]{})").contains(c)) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

}  // namespace

std::vector<std::string> patterns_of_rivals(const FailureGroup& group,
                                            std::span<const FailureGroup> groups) {
  const Violation& own = *group.quickest.violation;
  std::vector<std::string> patterns;
  for (const FailureGroup& rival : groups) {
    const Violation& other = *rival.quickest.violation;
    if (rival.signature == group.signature || !own.liveness || !other.liveness) continue;
    const std::string line = other.headline();
    patterns.push_back(pattern_of_line(other.invariant + ": " + line));
  }
  return patterns;
}

std::optional<Scenario> without_cause(const WorldDescription& world, Scenario scenario,
                                      const Scenario& shrunk) {
  const FaultSet before = scenario.faults;
  const FaultSet needed = enabled_faults(shrunk);
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (needed.has(kind)) scenario.faults.remove(kind);
  }
  // A power loss is also a crash.
  if (needed.has(FaultKind::crash)) scenario.faults.remove(FaultKind::power_loss);
  if (scenario.listed || scenario.faults == before || scenario.faults.empty() ||
      complaint_about(world, scenario))
    return std::nullopt;
  return scenario;
}

std::optional<std::uint64_t> seed_of_other_cause(const WorldDescription& world,
                                                 const Scenario& rest, const FailureGroup& group,
                                                 const ShrinkOptions& options) {
  CampaignOptions one;
  one.fork = options.fork;
  one.interrupted = options.interrupted;
  one.check_ppm = 0;
  for (const RunResult& example : group.examples) {
    if (example.seed == group.quickest.seed) continue;
    one.seeds = {example.seed, example.seed};
    const CampaignResult result = run_seeds(world, rest, one);
    if (!result.groups.empty() && result.groups.front().signature == group.signature)
      return example.seed;
  }
  return std::nullopt;
}

}  // namespace piccolo::sim
