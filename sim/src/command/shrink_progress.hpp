#pragma once

// Shows the progress of `shrink` on standard error, in the same way as `Progress`.

#include <string>

#include "piccolo/sim/detail/shrink.hpp"

namespace piccolo::sim {

class ShrinkProgressLine {
 public:
  // `has_slow_runs`: without a terminal, each step and each improvement also gets a line.
  explicit ShrinkProgressLine(bool has_slow_runs);
  ~ShrinkProgressLine();  // clears the line
  ShrinkProgressLine(const ShrinkProgressLine&) = delete;
  ShrinkProgressLine& operator=(const ShrinkProgressLine&) = delete;

  void show(const ShrinkProgress& progress);

 private:
  bool redraws_;
  bool has_slow_runs_;
  std::string shown_;  // the last line, without its runs and time
  bool drawn_ = false;
  Duration next_{0};
};

// `reduce`, with such a line.
// Without `logs_steps`, a log file only gets a line now and then, even if runs are slow.
std::expected<ShrinkResult, std::string> shrink_with_progress(const WorldDescription& world,
                                                              const Scenario& scenario,
                                                              std::uint64_t seed,
                                                              ShrinkOptions options,
                                                              bool logs_steps = true);

// The sizes before and after as a table, and why the search has ended.
std::string shrink_summary(const ShrinkResult& result);

}  // namespace piccolo::sim
