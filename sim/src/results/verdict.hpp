#pragma once

#include <string>
#include <string_view>

#include "results/report.hpp"

namespace piccolo::sim {

// Of the times that a program has asked for a period without faults.
inline constexpr std::string_view quiet_periods_counter = "periods without faults";

// Why seeds are missing, if any are, and then one line that agrees with the exit code.
std::string verdict(const Report& report);
// That line for the report of a single run.
std::string verdict_of_run(const Report& report, std::uint64_t seed);

// One line: the warning, and how often it came in this many runs.
std::string warning_text(const RunWarning& warning, std::uint64_t runs);

}  // namespace piccolo::sim
