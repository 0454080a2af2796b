#pragma once

// The parts of a summary that are about test cases, and about the exits of existing programs. Each
// function returns whole lines, or nothing.

#include <string>

#include "results/report.hpp"

namespace piccolo::sim {

// The failed cases that no group identifies: those that have only failed after another one, and
// those that share their name with a failed case of another class.
std::string tell_later_cases(const Report& report);
// For each suite, how many cases have met a fault, and which have not.
std::string tell_coverage(const CampaignHead& head, const RunTotals& totals);
std::string tell_excused(const CampaignHead& head, const RunTotals& totals);
std::string tell_own_exits(const CampaignHead& head, const RunTotals& totals);

}  // namespace piccolo::sim
