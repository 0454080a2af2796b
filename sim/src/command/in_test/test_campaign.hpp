#pragma once

// The command `sim`, for `check`.

#include <string>
#include <vector>

#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

struct TestCampaign {
  int exit_code = 0;
  std::string report;  // all that the command has printed
  int signal = 0;      // that has interrupted it
};

// `path` is that of the program. `seeds` is a count or a range.
TestCampaign run_test_campaign(const std::string& path, const Application& program,
                               const std::string& seeds, const std::vector<std::string>& options);

}  // namespace piccolo::sim
