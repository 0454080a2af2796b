#pragma once

// What tells one campaign from another, besides its command line.

#include <map>
#include <string>

#include "piccolo/sim/campaign.hpp"
#include "results/report.hpp"

namespace piccolo::sim {

struct ChosenWorld;

// For `CampaignHead::subject`: its file, scenario or nodes. Equal in all checkouts of a repository.
std::string subject_of(const ChosenWorld& chosen);

// The simulator's executable and the scenario. Call it before the campaign.
InputDigests declared_inputs(const ChosenWorld& chosen);
// The files that the scenario names, and the executables and libraries that were loaded. For all
// else that programs read, it runs the first seed of the whole campaign, and adds its trace.
InputDigests observed_inputs(const ChosenWorld& chosen, const CampaignOptions& options,
                             const CampaignResult& result);

}  // namespace piccolo::sim
