#pragma once

// Warnings and requirements as JSON, for reports and campaign logs.

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::sim {

nlohmann::ordered_json json_of_warnings(const std::vector<RunWarning>& warnings);
nlohmann::ordered_json json_of_requirements(const std::vector<Requirement>& requirements);

// Read the same lists. Throw `std::exception` if the JSON has another structure.
std::vector<RunWarning> warnings_in(const nlohmann::ordered_json& list);
std::vector<Requirement> requirements_in(const nlohmann::ordered_json& list);

}  // namespace piccolo::sim
