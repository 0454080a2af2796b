#include <nlohmann/json.hpp>

#include "results/report_json.hpp"
#include "results/when_report.hpp"
#include "trace/json_text.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

Json json_of(const std::optional<Duration>& at) { return at ? Json(at->count()) : Json(); }

// `from_ns` is null for other seeds.
Json json_of(const DecisionPoint& point) {
  const ShareBounds bounds = wilson_bounds(point.broke, point.runs);
  return {{"from_ns", json_of(point.at)},
          {"runs", point.runs},
          {"broke", point.broke},
          {"broke_another", point.other},
          {"share_ppm", point.share_ppm()},
          {"share_low_ppm", bounds.low_ppm},
          {"share_high_ppm", bounds.high_ppm}};
}

Json json_of(const DecisionStep& step, const std::vector<PrintedLine>& log) {
  Json lines = Json::array();
  for (const PrintedLine& line : lines_within(log, step)) lines.push_back(line.text);
  return {{"from_ns", json_of(step.before.at)},
          {"to_ns", json_of(step.after.at)},
          {"share_before_ppm", step.before.share_ppm()},
          {"share_after_ppm", step.after.share_ppm()},
          {"log", lines},
          {"story", lines}};  // deprecated
}

}  // namespace

std::string json_of_when(const WhenReport& report) {
  const Decision& decision = report.decision;
  Json json = json_of_head(report.head);
  json["violation"] = json_of_failure(report.head, decision.run);
  json["points"] = Json::array();
  for (const DecisionPoint& point : decision.points) json["points"].push_back(json_of(point));
  json["decided"] = Json::array();
  for (const DecisionStep& step : decision.steps) {
    json["decided"].push_back(json_of(step, report.log));
  }
  json["end"] = name_of(decision.end);
  return json_text(json, 2) + "\n";
}

}  // namespace piccolo::sim
