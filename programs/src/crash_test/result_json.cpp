#include "result_json.hpp"

#include <cstddef>
#include <nlohmann/json.hpp>

namespace piccolo::programs::crash_test {
namespace {

using Json = nlohmann::ordered_json;

Json json_of_step(const Recording& recording, std::size_t number) {
  return {{"step", number}, {"text", describe_step(recording, number)}};
}

Json json_of_state(const Options& options, const Recording& recording,
                   const CheckedState& checked) {
  const StateId& id = checked.state.id;
  Json order;
  if (const auto reordering = reordering_of(recording, checked)) {
    order = {{"lost", json_of_step(recording, reordering->lost)},
             {"kept", json_of_step(recording, reordering->kept)},
             {"missing_sync", reordering->missing_sync}};
  }
  return {{"state", id.to_string()},
          {"crash", id.is_kill() ? "kill" : "power-loss"},
          {"error", recording.error.empty() ? Json() : Json(recording.error)},
          {"after", json_of_step(recording, id.step)},
          {"lost_steps", checked.lost_steps},
          {"losses", checked.state.outcome.losses},
          {"order", order},
          {"exit_code", checked.check.code ? Json(*checked.check.code) : Json()},
          {"output", checked.check.output},
          {"repeat", options.command_to_repeat(id)}};
}

}  // namespace

std::string result_json(const Options& options, const Recording& recording,
                        const Findings& findings, std::span<const CheckedState> shown,
                        const std::set<std::string>& refused) {
  Json failures = Json::array();
  for (const CheckedState& each : shown) {
    if (!each.check.succeeded()) failures.push_back(json_of_state(options, recording, each));
  }
  const bool cannot_fail = findings.control == ControlResult::cannot_fail;
  Json warnings = Json::array();
  if (const auto text = warning_about(findings.control); !text.empty()) warnings.push_back(text);
  const Json result{
      {"steps", recording.steps.size()},
      {"states", findings.checked},
      {"errors", findings.errors},
      {"failed", findings.failed},
      {"exhaustive", findings.is_exhaustive},
      {"failures", failures},
      {"not_simulated", refused},
      {"check_can_fail", findings.control == ControlResult::not_run ? Json() : Json(!cannot_fail)},
      {"warnings", warnings}};
  return result.dump(-1, ' ', true, Json::error_handler_t::replace) + "\n";
}

}  // namespace piccolo::programs::crash_test
