#pragma once

// How far the sweeps of a campaign have come, as text and as JSON.

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "results/report.hpp"

namespace piccolo::sim {

// Whole lines; empty without a sweep.
std::string tell_sweeps(const CampaignHead& head, const RunTotals& totals);
// An incomplete sweep is a warning, and only fails a campaign with `CampaignHead::finishes_sweep`.
void add_sweep_shortfalls(const Report& report, std::vector<Shortfall>& to);

nlohmann::ordered_json json_of_sweeps(const std::vector<RunTotals::Sweep>& sweeps);
// Throws `std::exception` if the JSON has another structure.
std::vector<RunTotals::Sweep> sweeps_in(const nlohmann::ordered_json& list);

}  // namespace piccolo::sim
