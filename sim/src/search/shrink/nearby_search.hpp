#pragma once

// Looks for the failure of a repro file in the runs near its own (nearby.hpp). The result does not
// depend on the number of workers.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/sim/campaign.hpp"

namespace piccolo::sim {

struct NearbyOptions {
  std::optional<std::uint64_t> runs = {};  // by default, it depends on what a run costs
  bool is_brief = false;                   // a quarter of that default
  unsigned jobs = 1;
  bool fork = true;  // as in `CampaignOptions`
};

struct NearbyResult {
  struct Failure {
    std::uint64_t number = 0;
    RunResult run;
  };

  std::uint64_t runs = 0;
  std::optional<Failure> same;   // the first that fails the invariant of the file
  std::optional<Failure> other;  // the first that fails another one
  CampaignResult passed;         // the file's own run, and the nearby ones that pass
  std::vector<std::string> required_probes;
};

// The scenario has a `repro`, and `own` is its run, which has passed.
NearbyResult search_nearby(const WorldDescription& world, const Scenario& scenario,
                           const RunResult& own, const NearbyOptions& options);

}  // namespace piccolo::sim
