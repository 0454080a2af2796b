// Turns a failing seed into the case that shrinking begins with.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "piccolo/sim/detail/shrink.hpp"
#include "run/frameworks/assertion_trap.hpp"
#include "search/shrink/nearby.hpp"
#include "search/shrink/refusals.hpp"
#include "search/shrink/shrink_case.hpp"

namespace piccolo::sim {

std::expected<ShrinkResult, std::string> reduce(const WorldDescription& world,
                                                const Scenario& scenario, std::uint64_t seed,
                                                const ShrinkOptions& options) {
  const TrapScope traps;
  Scenario wanted = scenario;
  wanted.saved_starts.reset();
  const auto from = std::exchange(wanted.repro, std::nullopt);
  Trials trials(world, wanted, seed, options);
  trials.report_to([&options, &trials] {
    if (options.progress)
      options.progress({"first run", 0, {}, {}, trials.elapsed(), options.time_budget});
  });
  const RunReply& first = trials.run_original();
  const RunResult& original = first.result;
  if (auto refusal = why_not_shrinkable(original, seed, from))
    return std::unexpected(std::move(*refusal));
  // A run that has ended its worker has no trace hash, and has not told its plan.
  FailingCase start =
      case_of(world, wanted, seed, options.fork, original.trace_hash != 0 ? &first.plan : nullptr);
  // A seed can end its faults before its limit of passes, which a list of faults cannot.
  if (const std::uint32_t passes = original.violation->failure.suite.passes; passes > 0)
    start.scenario.passes = std::min(start.scenario.passes, passes);
  Repro limits;
  limits.seed = seed;
  keep_limits(scenario, limits);
  std::optional<ShrinkResult> result =
      shrink_case(world, std::move(start), limits, original, options, trials);
  if (!result) {
    return std::unexpected(fmt::format(
        "seed {} fails, but not when it runs again; `sim --seeds {}..{} --check-determinism all` "
        "tells why",
        seed, seed, seed));
  }
  if (result->scenario.repro) keep_limits(scenario, *result->scenario.repro);
  return std::move(*result);
}

}  // namespace piccolo::sim
