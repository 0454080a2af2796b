#include "trace/page/campaign_page.hpp"

#include <nlohmann/json.hpp>

#include "piccolo/config/printable.hpp"
#include "trace/page/fill_page.hpp"
#include "trace/page/page_files.hpp"

namespace piccolo::sim {

std::string campaign_page(std::string_view report, std::span<const FoundFailure> found,
                          std::span<const std::string> signatures, const SuiteTexts& texts) {
  using PageJson = nlohmann::ordered_json;
  PageJson positions = PageJson::array();
  PageJson seeds = PageJson::array();
  PageJson groups = PageJson::array();
  for (const FoundFailure& failure : found) {
    positions.push_back(failure.position);
    seeds.push_back(failure.seed);
    groups.push_back(failure.signature);
  }
  const PageJson json{{"report", PageJson::parse(report)},
                      {"signatures", signatures},
                      {"coverage", printable_lines(texts.coverage)},
                      {"excused", printable_lines(texts.excused)},
                      {"found", {{"position", positions}, {"seed", seeds}, {"group", groups}}}};
  return fill_page(embedded_campaign_page(), script_text(json));
}

std::string campaign_page(std::string_view report, std::span<const FoundFailure> found,
                          std::span<const std::string> signatures) {
  return campaign_page(report, found, signatures, {});
}

}  // namespace piccolo::sim
