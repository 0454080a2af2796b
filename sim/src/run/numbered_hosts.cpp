#include "run/numbered_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo::sim {
namespace {

// Each host has one process with the same name.
FaultScene numbered_scene(std::uint32_t hosts, Duration duration) {
  FaultScene scene;
  for (HostId host = 0; host < hosts; ++host) {
    scene.hosts.push_back(fmt::format("n{}", host + 1));
    scene.host_of.push_back(host);
  }
  scene.processes = scene.hosts;
  scene.duration = duration;
  return scene;
}

// With the first `count` hosts or processes of the scene. A group of hosts gets smaller if need be.
std::optional<Fault> wrapped(Fault fault, std::size_t count, const FaultScene& scene) {
  if (count == 0) return std::nullopt;
  for (std::uint32_t& subject : fault.subjects) {
    if (is_id(subject)) subject %= static_cast<std::uint32_t>(count);
  }
  while (!complaint_about(fault, scene).empty()) {
    if (!has_value(fault, "{hosts}") || fault.subjects.size() < 2) return std::nullopt;
    fault.subjects.pop_back();
  }
  return fault;
}

std::optional<Fault> placed(const Fault& fault, const FaultScene& scene) {
  if (has_value(fault, "{process}")) return wrapped(fault, scene.processes.size(), scene);
  auto on_nodes = wrapped(fault, scene.node_hosts(), scene);
  return on_nodes ? on_nodes : wrapped(fault, scene.hosts.size(), scene);
}

// Returns false if the world has no two hosts for it. Other names than `nK` stay.
bool place_link(LinkRule& rule, const FaultScene& numbered, const FaultScene& scene) {
  const auto name_in = [&](const std::string& name, std::size_t count) {
    const auto found = std::ranges::find(numbered.hosts, name);
    if (found == numbered.hosts.end() || std::ranges::count(scene.hosts, name) > 0) return name;
    return scene.hosts[static_cast<std::size_t>(found - numbered.hosts.begin()) % count];
  };
  for (const std::size_t count : {scene.node_hosts(), scene.hosts.size()}) {
    if (count == 0 || name_in(rule.from, count) == name_in(rule.to, count)) continue;
    rule.from = name_in(rule.from, count);
    rule.to = name_in(rule.to, count);
    return true;
  }
  return false;
}

std::string left_out(std::string_view what) {
  return fmt::format("{} was omitted because the world has too few hosts", what);
}

}  // namespace

std::expected<std::vector<std::string>, std::string> fit_numbered_hosts(Scenario& scenario,
                                                                        const FaultScene& scene) {
  const FaultScene numbered = numbered_scene(std::exchange(scenario.hosts, 0), scene.duration);
  std::vector<std::string> warnings;
  for (LinkRule& rule : std::exchange(scenario.links, {})) {
    if (place_link(rule, numbered, scene)) {
      scenario.links.push_back(std::move(rule));
    } else {
      warnings.push_back(left_out(fmt::format("the link from {} to {}", rule.from, rule.to)));
    }
  }
  if (!scenario.listed) return warnings;
  const auto as_numbered = [&](const ListedFault& listed) {
    return parse_fault(listed.line, numbered);
  };
  // Faults that contradict each other as they are written stay an error.
  if (std::ranges::all_of(*scenario.listed,
                          [&](const ListedFault& each) { return as_numbered(each).has_value(); })) {
    const auto written = parse_fault_plan(*scenario.listed, numbered);
    if (!written) return std::unexpected(written.error());
  }
  FaultPlan plan;
  for (const ListedFault& listed : std::exchange(*scenario.listed, {})) {
    const auto real = parse_fault(listed.line, scene);
    const auto written = real ? real : as_numbered(listed);
    if (!written) return std::unexpected(listed.place + ": " + written.error());
    const std::optional<Fault> fault = real ? *real : placed(*written, scene);
    const auto overlaps = [&](const Fault& earlier) { return contradict(earlier, *fault, scene); };
    if (!fault || std::ranges::any_of(plan, overlaps)) {
      warnings.push_back(left_out(fmt::format("`{}`", listed.line)));
      continue;
    }
    plan.push_back(*fault);
    scenario.listed->push_back({listed.place, to_line(*fault, scene)});
  }
  return warnings;
}

}  // namespace piccolo::sim
