#pragma once

// Runs the check on states, and finds the failures that are easiest to understand.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "control.hpp"
#include "options.hpp"
#include "report.hpp"
#include "runner.hpp"
#include "states.hpp"

namespace piccolo::programs::crash_test {

struct Findings {
  std::size_t checked = 0;
  std::size_t failed = 0;
  bool is_sample = false;
  bool is_exhaustive = false;
  std::vector<StateId> examples;  // at most one of a kill, and one of a power loss
  ControlResult control = ControlResult::not_run;
  std::size_t errors = 0;  // that were injected, one in each run of the command
  std::size_t possible_errors = 0;
};

class Search {
 public:
  // The arguments must outlive this.
  Search(const Options& options, Runner& runner, const Recording& recording, const States& states)
      : options_(options), runner_(runner), recording_(recording), states_(states) {}

  // A sample ends at its first failure, and any list at a check that does not end.
  Findings check_states();
  CheckedState examine(const StateId& id);

 private:
  Findings check_all(const std::vector<StateId>& ids);
  Findings check_sample();
  FinishedProgram run_check(const State& state);
  bool fails(const State& state);
  StateId simplify(StateId id);
  StateId with_fewer_losses(StateId id);
  StateId at_earlier_step(StateId id);
  std::optional<State> same_loss_at(std::size_t step, const StateId& id) const;
  std::optional<StateId> simplest_power_loss(const std::vector<StateId>& failures) const;

  const Options& options_;
  Runner& runner_;
  const Recording& recording_;
  const States& states_;
  std::map<std::uint64_t, bool> failed_;  // by the key of the state
  bool has_hung_ = false;
};

}  // namespace piccolo::programs::crash_test
