#include "search/shrink/refusals.hpp"

#include <fmt/format.h>

#include "results/simulator_limits.hpp"
#include "run/failure.hpp"
#include "run/repro_invariant.hpp"

namespace piccolo::sim {

std::optional<std::string> why_not_shrinkable(const RunResult& original, std::uint64_t seed,
                                              const std::optional<Repro>& from) {
  if (!original.violation && original.totals.runs_with_known > 0) {
    return fmt::format(
        "seed {} has only known failures; to shrink one, remove its pattern from `known`", seed);
  }
  if (!original.violation) {
    return fmt::format("seed {} passes; use a seed that fails{}", seed,
                       from ? ", or a nearby run, which `replay --as-test` finds"
                            : ", with the options of the campaign that found it");
  }
  if (original.is_wrong_setup || is_unfinished(original)) {
    return original.violation->headline();
  }
  if (from && from->invariant != invariant_in(*from, *original.violation)) {
    return fmt::format("the run no longer fails `{}`, but `{}`; change the name in the file",
                       from->invariant, original.violation->invariant);
  }
  return std::nullopt;
}

}  // namespace piccolo::sim
