#pragma once

// Runs a repro once more, and writes what it shows: `report.html`, `output/PROGRAM.log` and
// `files/HOST`.

#include <filesystem>
#include <string>
#include <vector>

#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {

struct EvidenceRequest {
  const WorldDescription& world;
  const Scenario& scenario;  // with its `repro`
  const Violation& violation;
  std::string replay;               // the command, for the page
  std::filesystem::path directory;  // a new one
};

struct SavedEvidence {
  std::vector<std::string> remarks;  // a line for each part that is missing or incomplete
  std::string value_path = {};       // as in `RunResult`
};

// `fork` is as in `CampaignOptions`.
SavedEvidence save_evidence(const EvidenceRequest& request, bool fork);

}  // namespace piccolo::sim
