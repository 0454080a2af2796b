#pragma once

// Two bugs can fail one check. This tells them apart by the families of faults that they need.

#include <string>
#include <vector>

#include "results/report.hpp"

namespace piccolo::sim {

class CauseSearch {
 public:
  // For each failing run, in the order of the seeds.
  void add(const RunResult& run);
  // Repeats some of them with one family less each time. That takes as many runs as the campaign
  // had, but at least 32 and at most 64. The result does not depend on the number of workers,
  // unless the campaign has a time budget. Adds to `wall_time`.
  std::vector<FailureCause> run(const WorldDescription& world, const Scenario& scenario,
                                const CampaignOptions& options, CampaignResult& campaign) &&;

 private:
  struct Candidate {
    RunResult run;
    std::string group;
    std::string words;
    Families needs = 0;
    Families untried = needs;
    std::size_t likeness = 0;  // to the earlier ones; the lowest is examined first
  };
  class Reduction;

  void keep_affordable(std::uint64_t runs);
  std::vector<FailureCause> causes();

  std::vector<Candidate> candidates_;
};

}  // namespace piccolo::sim
