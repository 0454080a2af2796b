#pragma once

// The path of a value through a run: the messages and files that contained it, and the faults that
// hit them. docs/reference/replay.md describes it.

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "piccolo/sim/run_observer.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

using piccolo::detail::PathStep;
using piccolo::detail::ValuePath;

struct PathOptions {
  static constexpr std::size_t steps_of_failure = 14;
  static constexpr std::size_t steps_on_request = 60;

  std::size_t steps_max = steps_of_failure;
  bool is_shrunk = false;  // the failure needs all faults of the run, so each is a step
};

// Observes one run.
class ValueFollower : public RunObserver, public TraceSink {
 public:
  // Call it once, after the run. A follower of one value always has a path.
  virtual std::optional<ValuePath> path(const PathOptions& options) = 0;
};

// Follows the value. If that is empty, it follows all the words, and has the path of the one that
// stands out most in the traffic, or none.
std::unique_ptr<ValueFollower> follower_of(const std::string& value,
                                           std::span<const std::string> words = {});

}  // namespace piccolo::sim
