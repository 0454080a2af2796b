#pragma once

// What a run has tested, and what it has not: counters, evaluated checks, requirements and
// warnings.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// See the functions of `Simulation` with these names.
class RunEvidence {
 public:
  void counter(std::string name, std::function<std::uint64_t()> value);
  void evaluated(std::string_view check, std::uint64_t times, std::uint64_t during_faults);
  void require_in_some_run(Requirement requirement, std::function<bool()> is_met);
  // Ignores a warning whose text the run already has.
  void warn(RunWarning warning);
  void remark(std::function<std::string()> text) { remarks_.push_back(std::move(text)); }
  void observe(std::string name, std::function<std::string()> value) {
    observations_.insert_or_assign(std::move(name), std::move(value));
  }

  // Calls the functions that it was given. If one throws, calls `threw` with its kind and name
  // while the exception is handled.
  void add_to(RunTotals& of_run, std::uint64_t seed,
              const std::function<void(std::string_view, std::string_view)>& threw) const;

 private:
  struct Counter {
    std::string name;
    std::function<std::uint64_t()> value;
  };
  struct Conditions {
    std::vector<std::function<bool()>> any_of;
    bool is_advisory = false;
    Requirement::Kind kind = Requirement::Kind::other;
  };

  std::vector<Counter> counters_;
  std::vector<RunTotals::Check> checks_;
  std::map<std::string, Conditions> requirements_;
  std::vector<RunWarning> warnings_;
  std::vector<std::function<std::string()>> remarks_;
  std::map<std::string, std::function<std::string()>> observations_;
};

}  // namespace piccolo::sim
