#include "results/warnings_json.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <span>
#include <string_view>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

// In the order of their enums. The first is the default, which is not written.
using KindNames = std::span<const std::string_view>;
constexpr std::array<std::string_view, 4> warning_kinds{"", "guard_off", "refuted_known",
                                                        "control"};
constexpr std::array<std::string_view, 4> requirement_kinds{"", "client_succeeds",
                                                            "request_succeeds", "check_is_printed"};

template <class Kind>
void write_kind(Json& to, Kind kind, KindNames names) {
  if (kind != Kind::other) to["kind"] = names[static_cast<std::size_t>(kind)];
}

template <class Kind>
Kind kind_in(const Json& json, KindNames names) {
  const auto found = std::ranges::find(names, json.value("kind", ""));
  return found == names.end() ? Kind::other : static_cast<Kind>(found - names.begin());
}

// Logs before 0.5.0 have no kinds, but these texts.
void migrate_kind(RunWarning& warning) {
  constexpr std::string_view refuted = "a failure that looks like `";
  const std::string_view text = warning.text;
  if (text.starts_with("real files, sockets and threads of nodes cannot be noticed "))
    warning.kind = RunWarning::Kind::guard_off;
  if (!text.starts_with(refuted)) return;
  warning.kind = RunWarning::Kind::refuted_known;
  warning.pattern = text.substr(refuted.size(), text.rfind("` also occurs") - refuted.size());
}

}  // namespace

Json json_of_warnings(const std::vector<RunWarning>& warnings) {
  Json list = Json::array();
  for (const RunWarning& each : warnings) {
    list.push_back(
        {{"text", each.text}, {"seeds", each.runs}, {"only_if_always", each.only_if_always}});
    write_kind(list.back(), each.kind, warning_kinds);
    if (!each.pattern.empty()) list.back()["pattern"] = each.pattern;
    if (each.is_refusal) list.back()["not_simulated"] = true;
    if (each.is_expected) list.back()["expected"] = true;
    if (each.is_remark) list.back()["note"] = true;
    if (each.seed) list.back()["first_seed"] = *each.seed;
    if (each.exits == 0) continue;
    list.back()["exits"] = each.exits;
    Json& lines = list.back()["last_lines"] = Json::array();
    for (const LastLine& line : each.last_lines)
      lines.push_back({{"seed", line.seed}, {"text", line.text}});
  }
  return list;
}

Json json_of_requirements(const std::vector<Requirement>& requirements) {
  Json list = Json::array();
  for (const Requirement& each : requirements) {
    list.push_back({{"complaint", each.complaint},
                    {"seeds", each.runs},
                    {"met", each.met},
                    {"first_seed", each.seed},
                    {"advisory", each.is_advisory}});
    write_kind(list.back(), each.kind, requirement_kinds);
  }
  return list;
}

std::vector<Requirement> requirements_in(const Json& list) {
  std::vector<Requirement> requirements;
  for (const Json& each : list) {
    requirements.push_back(
        {one_line(each.at("complaint").get<std::string>()), each.at("seeds").get<std::uint64_t>(),
         each.at("met").get<std::uint64_t>(), each.at("first_seed").get<std::uint64_t>(),
         each.value("advisory", false), kind_in<Requirement::Kind>(each, requirement_kinds)});
  }
  return requirements;
}

std::vector<RunWarning> warnings_in(const Json& list) {
  std::vector<RunWarning> warnings;
  for (const Json& each : list) {
    warnings.push_back({each.at("text").get<std::string>(), each.at("seeds").get<std::uint64_t>(),
                        each.at("only_if_always").get<bool>()});
    warnings.back().kind = kind_in<RunWarning::Kind>(each, warning_kinds);
    warnings.back().pattern = each.value("pattern", "");
    if (!each.contains("kind")) migrate_kind(warnings.back());
    warnings.back().is_refusal = each.value("not_simulated", false);
    warnings.back().is_expected = each.value("expected", false);
    warnings.back().is_remark = each.value("note", false);
    if (each.contains("first_seed"))
      warnings.back().seed = each.at("first_seed").get<std::uint64_t>();
    if (!each.contains("exits")) continue;
    each.at("exits").get_to(warnings.back().exits);
    for (const Json& line : each.at("last_lines")) {
      warnings.back().last_lines.push_back(
          {line.at("seed").get<std::uint64_t>(), one_line(line.at("text").get<std::string>())});
    }
  }
  return warnings;
}

}  // namespace piccolo::sim
