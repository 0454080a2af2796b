#pragma once

#include <span>
#include <string>
#include <string_view>

#include "piccolo/sim/detail/report_page.hpp"

namespace piccolo::sim {

// Whole lines of the summary that are about test suites. The page shows them as they are.
struct SuiteTexts {
  std::string coverage;
  std::string excused;
};

// As in report_page.hpp.
std::string campaign_page(std::string_view report, std::span<const FoundFailure> found,
                          std::span<const std::string> signatures, const SuiteTexts& texts);

}  // namespace piccolo::sim
