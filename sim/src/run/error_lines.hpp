#pragma once

// An error that nodes log in only a few runs often points to a bug that no check covers.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

// Those of one run.
class ErrorLines {
 public:
  void printed(std::string_view node, std::string_view line);
  std::vector<RunTotals::ErrorLine> totals(std::uint64_t seed) const;

 private:
  std::map<std::string, std::string> examples_;  // by their words
};

// The result does not depend on the order of the runs.
void add_error_lines(std::vector<RunTotals::ErrorLine>& to,
                     const std::vector<RunTotals::ErrorLine>& from);

std::vector<RunTotals::ErrorLine> rarest_first(std::vector<RunTotals::ErrorLine> lines);

}  // namespace piccolo::sim
