#pragma once

// Decides whether the failure of a test case is known. The invariant of a case is its name without
// its class. An entry of `known` can select one class by beginning with `^CLASS\.`. Other entries
// never see the class, so a pattern such as `Timeout` does not hide a whole class `TimeoutTest`.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/config/pattern.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::programs {

class KnownCases {
 public:
  // One failure, as the patterns can see it.
  struct Texts {
    std::string invariant;
    std::string class_name;            // can be empty
    std::vector<std::string> details;  // the first is the one that a report shows
  };

  // `simulation` must outlive this.
  explicit KnownCases(sim::Simulation& simulation) : simulation_(simulation) {}

  // If this returns true, the failure has been counted for each entry that matches it.
  bool recognise(const Texts& failure);

 private:
  const std::vector<Pattern>& patterns();

  sim::Simulation& simulation_;
  std::optional<std::vector<Pattern>> patterns_;  // compiled at the first failure
};

}  // namespace piccolo::programs
