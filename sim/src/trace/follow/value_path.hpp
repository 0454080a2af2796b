#pragma once

// The path of a value through a run: the messages and files that contained it, and the faults that
// hit them. docs/guide/replay.md describes it.

#include <memory>
#include <string>

#include "piccolo/sim/run_observer.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

using piccolo::detail::PathStep;
using piccolo::detail::ValuePath;

// Observes one run.
class ValueFollower : public RunObserver, public TraceSink {
 public:
  // After the run. `is_brief`: with as few steps as a failure shows.
  virtual ValuePath path(const RunResult& run, bool is_brief) = 0;
};

std::unique_ptr<ValueFollower> follower_of(std::string value);

}  // namespace piccolo::sim
