#pragma once

// Matches the failures of one run with `Scenario::known`, and counts them.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "faults/families.hpp"
#include "piccolo/config/pattern.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// A kind or a family after `needs`.
struct NeededFault {
  std::string_view name;
  std::optional<FaultKind> kind = {};
  Families families = 0;  // those with the effect of the named one
};

// An entry of `Scenario::known`. The pattern is a part of its text.
struct KnownText {
  std::string_view pattern;
  std::vector<NeededFault> needs;  // from `needs KIND,…: `
};
KnownText split_known(std::string_view text);

class KnownFailures {
 public:
  KnownFailures(std::span<const std::string> patterns, std::uint64_t seed);

  // Whether a pattern matches `invariant: text`, or the invariant alone. The failure then counts
  // for each such pattern. One that begins with `needs KIND,…: ` only matches if the run has had
  // faults of these kinds; see also needed_faults.hpp. Throws `std::invalid_argument` for a pattern
  // that is not valid.
  bool recognise(std::string_view invariant, std::string_view text, Duration at,
                 const FaultCounts& faults);
  void add_to(RunTotals& of_run, bool has_ended_run) const;

 private:
  struct Known {
    Pattern pattern;
    std::vector<NeededFault> needs;
  };

  static Known compile(std::string_view entry);
  bool matches(const Pattern& pattern, std::string_view text);

  std::vector<KnownCount> counts_;
  std::vector<Known> compiled_;  // at the first failure, because most runs have none
  std::uint64_t seed_;
  std::string warning_;  // about a pattern that takes too long
};

// For a run that crashed or hung its worker process, and so could not match its failure itself.
// Removes the violation if it is known.
void excuse_if_known(RunResult& run, std::span<const std::string> patterns);

}  // namespace piccolo::sim
