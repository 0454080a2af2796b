#pragma once

// JSON objects that reports and campaign logs share.

#include <nlohmann/json_fwd.hpp>

#include "results/report.hpp"

namespace piccolo::sim {

nlohmann::ordered_json json_of_head(const CampaignHead& head);
nlohmann::ordered_json json_of_totals(const RunTotals& totals);
nlohmann::ordered_json json_of_failure(const CampaignHead& head, const RunResult& run);
nlohmann::ordered_json json_of_unfinished(const CampaignResult::Unfinished& unfinished);
const char* name_of(CampaignEnd end) noexcept;

// Read the same objects. Throw `std::exception` if the JSON has another structure.
CampaignHead head_in(const nlohmann::ordered_json& json);
RunTotals totals_in(const nlohmann::ordered_json& json);
RunResult failure_in(const nlohmann::ordered_json& json);
CampaignResult::Unfinished unfinished_in(const nlohmann::ordered_json& json);
CampaignEnd end_in(const nlohmann::ordered_json& json);

}  // namespace piccolo::sim
