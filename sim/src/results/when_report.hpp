#pragma once

// The result of `when`, as text and as JSON.

#include <string>
#include <vector>

#include "piccolo/sim/detail/decision.hpp"
#include "results/report.hpp"

namespace piccolo::sim {

// A line of a run's log, as `LogPrinter` prints it.
struct PrintedLine {
  Duration at{0};  // virtual time
  std::string text;
};

struct WhenReport {
  CampaignHead head;
  Decision decision;
  std::vector<PrintedLine> log;  // of the whole run
};

std::string text_of_when(const WhenReport& report);
std::string json_of_when(const WhenReport& report);

// The log lines between the two moments of the step: from the first on, before the second. For a
// step from other seeds, the lines at time 0.
std::vector<PrintedLine> lines_within(const std::vector<PrintedLine>& log,
                                      const DecisionStep& step);

}  // namespace piccolo::sim
