#include "run/lost_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace piccolo::sim {
namespace {

bool is_among(HostId host, const RunPolicy::Losable& section, const Simulation::Impl& simulation) {
  return std::ranges::count(section.hosts, simulation.the_world->host_name(host)) > 0;
}

FaultKind kind_of_loss(BrokenHost::Way way) noexcept {
  using enum BrokenHost::Way;
  if (way == killed) return FaultKind::crash;
  if (way == without_power) return FaultKind::power_loss;
  return way == paused ? FaultKind::pause : FaultKind::partition;
}

// A killed server refuses connections, whereas the other two are silent. A trusted node can be lost
// in each way, because its data is out of reach in all of them.
std::vector<BrokenHost::Way> ways_to_lose(const Scenario& scenario) {
  using enum BrokenHost::Way;
  std::vector<BrokenHost::Way> possible;
  for (const BrokenHost::Way way : {killed, without_power, cut_off}) {
    const FaultKind kind = kind_of_loss(way);
    const bool is_enabled = scenario.faults.has(kind) && scenario.faults.admits(kind, 0) &&
                            scenario.profile.of(kind).count_max != 0U;
    if (is_enabled || scenario.heal == Heal::core) possible.push_back(way);
  }
  return possible;
}

std::vector<HostId> hosts_to_lose(const RunPolicy::Losable& section,
                                  const Simulation::Impl& simulation) {
  if (ways_to_lose(simulation.scenario).empty()) return {};
  std::vector<HostId> hosts = simulation.hosts;
  std::erase_if(hosts, [&](HostId host) { return !is_among(host, section, simulation); });
  return hosts;
}

bool may_draw_losses(const Scenario& scenario) {
  return scenario.heal == Heal::drawn && !scenario.listed && !scenario.faults.empty() &&
         scenario.profile.count_max != 0U;
}

}  // namespace

std::vector<BrokenHost> draw_lost_hosts(const Simulation::Impl& simulation) {
  const Scenario& scenario = simulation.scenario;
  if (scenario.heal != Heal::core &&
      !(may_draw_losses(scenario) && simulation.choices.heals_subset))
    return {};
  Draws draws = Random(simulation.the_world->seed()).stream("lost hosts");
  const auto& sections = simulation.policy.losable;
  const RunPolicy::Losable& section = sections[draws.below(sections.size())];
  std::vector<HostId> hosts = hosts_to_lose(section, simulation);
  const std::size_t most =
      std::min({section.most, hosts.size(), simulation.scene().hosts_max.value_or(hosts.size())});
  const std::vector<BrokenHost::Way> possible = ways_to_lose(scenario);
  std::vector<BrokenHost> lost;
  for (std::uint64_t left = most == 0 ? 0 : draws.between(1, most); left > 0; --left) {
    const auto host = hosts.begin() + static_cast<std::ptrdiff_t>(draws.below(hosts.size()));
    // Only a killed server gives its clients errors, so that way is as likely as the two silent
    // ones.
    const std::size_t drawn = draws.below(possible.size() + 1);
    lost.push_back({*host, possible[drawn % possible.size()]});
    hosts.erase(host);
  }
  return lost;
}

std::string complaint_about_losses(const std::vector<BrokenHost>& lost,
                                   const Simulation::Impl& simulation) {
  const auto& sections = simulation.policy.losable;
  for (const BrokenHost& each : lost) {
    const std::string& name = simulation.the_world->host_name(each.host);
    const auto section = std::ranges::find_if(
        sections, [&](const auto& one) { return is_among(each.host, one, simulation); });
    if (section == sections.end()) {
      return fmt::format(
          "{} cannot stay down; set `may_lose` in its section, and let `final` run elsewhere",
          name);
    }
    const auto of_section = std::ranges::count_if(
        lost, [&](const BrokenHost& other) { return is_among(other.host, *section, simulation); });
    if (std::cmp_greater(of_section, section->most)) {
      return fmt::format("the section of {} has `may_lose = {}`; name fewer of its hosts", name,
                         section->most);
    }
  }
  return {};
}

void warn_if_no_host_can_be_lost(Simulation::Impl& simulation) {
  if (!may_draw_losses(simulation.scenario)) return;
  for (const RunPolicy::Losable& section : simulation.policy.losable) {
    if (!hosts_to_lose(section, simulation).empty()) continue;
    simulation.warn(
        "`may_lose` was not tested; it needs a host on which `final` does not run, and the fault "
        "`kill`, `power-loss` or `partition`",
        false);
  }
}

void record_loss(const BrokenHost& lost, const std::string& line, Simulation::Impl& simulation) {
  World& world = simulation.world();
  simulation.facts.lost_hosts.insert(lost.host);
  simulation.facts.faults.push_back(
      {kind_of_loss(lost.way), line, world.now(), TimePoint::max(), {lost.host}});
  const std::string text =
      fmt::format("{} stays down from {} s on ({}), as `may_lose` allows",
                  world.host_name(lost.host), format_seconds(world.now().time_since_epoch()), line);
  simulation.note(text);
  simulation.hints.emplace_back([text] { return std::string(text); });
  for (const ProcessId client : std::span(simulation.processes).subspan(simulation.nodes)) {
    if (world.process_host(client) == lost.host) world.terminate(client);
  }
}

}  // namespace piccolo::sim
