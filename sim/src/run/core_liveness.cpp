#include "run/core_liveness.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "piccolo/config/find_name.hpp"
#include "run/lost_hosts.hpp"

namespace piccolo::sim {
namespace {

// In the order of `BrokenHost::Way`.
constexpr std::array<std::string_view, 6> ways{"without power", "cut off", "paused",
                                               "unheard",       "deaf",    "killed"};

std::expected<BrokenHost, std::string> parse_line(std::string_view line,
                                                  const Simulation::Impl& simulation) {
  const std::string_view name = line.substr(0, line.find(' '));
  const std::string_view rest = line.substr(std::min(name.size() + 1, line.size()));
  const World& world = *simulation.the_world;
  const auto host = find_name(name, simulation.hosts, [&world](HostId id) -> const std::string& {
    return world.host_name(id);
  });
  if (!host) {
    return std::unexpected(
        fmt::format("`{}` is not a host that can stay broken; {}", name, host.error()));
  }
  const auto way = std::ranges::find(ways, rest);
  if (way == ways.end()) {
    return std::unexpected(fmt::format("`{}` does not say how {} stays broken; write `{} {}`", line,
                                       name, name, fmt::join(ways, "`, `")));
  }
  return BrokenHost{simulation.hosts[*host], static_cast<BrokenHost::Way>(way - ways.begin())};
}

// Checks the whole list; returns an empty string if it is valid.
std::string complaint_about(const std::vector<BrokenHost>& broken,
                            const Simulation::Impl& simulation) {
  std::set<HostId> hosts;
  for (const BrokenHost& each : broken) hosts.insert(each.host);
  if (simulation.scenario.heal != Heal::core)
    return "hosts stay broken only with `heal = \"subset\"`";
  if (hosts.size() < broken.size()) return "a host is named twice; name each host once";
  if (simulation.policy.kind == WorldKind::programs)
    return complaint_about_losses(broken, simulation);
  if (!simulation.core_min) return "this world does not check a healthy subset; remove `broken`";
  if (hosts.size() + *simulation.core_min <= simulation.hosts.size()) return {};
  return fmt::format(
      "the healthy subset needs {} hosts; of the {} hosts, only {} would be left; name fewer",
      *simulation.core_min, simulation.hosts.size(), simulation.hosts.size() - hosts.size());
}

}  // namespace

std::string to_line(const BrokenHost& broken, std::string_view host_name) {
  return fmt::format("{} {}", host_name, ways[static_cast<std::size_t>(broken.way)]);
}

std::expected<std::vector<BrokenHost>, std::string> parse_broken(
    const Simulation::Impl& simulation) {
  std::vector<BrokenHost> broken;
  for (const ListedFault& listed : simulation.scenario.broken) {
    const auto host = parse_line(listed.line, simulation);
    if (!host) return std::unexpected(listed.place + ": " + host.error());
    broken.push_back(*host);
  }
  const std::string complaint = complaint_about(broken, simulation);
  if (complaint.empty() || broken.empty()) return broken;
  return std::unexpected(simulation.scenario.broken.front().place + ": " + complaint);
}

// If the user enabled only some kinds of faults, hosts can only stay faulty in these ways. If the
// user asked for a core, all ways are possible.
std::vector<BrokenHost::Way> CoreLiveness::ways_to_choose() const {
  using enum BrokenHost::Way;
  const FaultSet& faults = sim_.scenario.faults;
  const auto allowed = [&](FaultKind kind) {
    return sim_.scenario.heal == Heal::core || faults.has(kind);
  };
  std::vector<BrokenHost::Way> chosen;
  if (allowed(FaultKind::power_loss) && faults.admits(FaultKind::power_loss, 0))
    chosen.push_back(without_power);
  if (allowed(FaultKind::partition)) chosen.push_back(cut_off);
  if (allowed(FaultKind::pause)) chosen.push_back(paused);
  if (allowed(FaultKind::partition)) chosen.insert(chosen.end(), {unheard, deaf});
  return chosen;
}

bool CoreLiveness::wanted() const {
  const bool possible = sim_.core_min && *sim_.core_min < sim_.hosts.size();
  if (!possible || sim_.scenario.heal == Heal::all) return false;
  if (sim_.scenario.heal == Heal::core) return true;
  // A host that stays faulty would be one more fault, and one that nobody has aimed.
  const FaultProfile& profile = sim_.scenario.profile;
  const auto is_limited = [](const auto& of) { return of.count_max || !of.aim.targets.empty(); };
  if (profile.hosts_max > 0 || is_limited(profile) ||
      std::ranges::any_of(profile.kinds, is_limited))
    return false;
  const bool drawn = !sim_.scenario.listed && !ways_to_choose().empty();
  return drawn && sim_.choices.heals_subset;
}

std::vector<BrokenHost> CoreLiveness::draw() const {
  Draws draws = Random(sim_.world().seed()).stream("core");
  const std::size_t hosts = sim_.hosts.size();
  const std::size_t healthy = hosts - sim_.scene().hosts_max.value_or(hosts);
  if (healthy == hosts) return {};
  const std::size_t size = draws.between(std::max(*sim_.core_min, healthy), hosts - 1);
  std::set<HostId> core;
  // Selection sampling: all sets of this size are equally likely.
  for (std::size_t index = 0; index < sim_.hosts.size(); ++index) {
    const bool taken = draws.chance(size - core.size(), sim_.hosts.size() - index);
    if (taken) core.insert(sim_.hosts[index]);
  }
  const std::vector<BrokenHost::Way> choice = ways_to_choose();
  std::vector<BrokenHost> broken;
  for (const HostId host : sim_.hosts) {
    if (core.contains(host)) continue;
    broken.push_back({host, choice[draws.below(choice.size())]});
  }
  return broken;
}

std::vector<BrokenHost> CoreLiveness::choose() const {
  if (!sim_.broken.empty()) return sim_.broken;
  if (!sim_.policy.losable.empty()) return draw_lost_hosts(sim_);
  return wanted() ? draw() : std::vector<BrokenHost>();
}

void CoreLiveness::inject(const std::vector<BrokenHost>& broken) {
  warn_if_no_host_can_be_lost(sim_);
  for (const BrokenHost& each : broken) {
    FaultFamily family = FaultFamily::network;
    if (each.way == BrokenHost::Way::without_power) family = FaultFamily::power;
    if (each.way == BrokenHost::Way::paused) family = FaultFamily::stalls;
    if (each.way == BrokenHost::Way::killed) family = FaultFamily::kills;
    if ((sim_.scenario.dropped_families & (family_bit(family) | lost_hosts_bit)) != 0) continue;
    sim_.families |= family_bit(family);
    if (!sim_.core) sim_.core.emplace(sim_.hosts.begin(), sim_.hosts.end());
    if (!sim_.policy.losable.empty())
      record_loss(each, to_line(each, sim_.world().host_name(each.host)), sim_);
    break_host(each);
    sim_.core->erase(each.host);
  }
}

void CoreLiveness::break_host(const BrokenHost& broken) {
  using enum BrokenHost::Way;
  World& world = sim_.world();
  const HostId host = broken.host;
  sim_.still_faulty.append(sim_.still_faulty.empty() ? "" : ", ")
      .append(to_line(broken, world.host_name(host)));
  if (broken.way == without_power) return world.power_off(host);
  if (broken.way == paused) return pause_all(host);
  if (broken.way == killed) return kill_all(host);
  const bool sends = broken.way == deaf;
  const bool receives = broken.way == unheard;
  for (HostId other = 0; other < world.host_count(); ++other) {
    if (other == host) continue;
    if (!sends) sim_.unhealed.push_back(world.inject(Cut{host, other}));
    if (!receives) sim_.unhealed.push_back(world.inject(Cut{other, host}));
  }
}

void CoreLiveness::pause_all(HostId host) {
  World& world = sim_.world();
  for (const ProcessId process : sim_.processes) {
    if (world.process_host(process) != host || !world.running(process)) continue;
    sim_.unhealed.push_back(world.inject(Pause{process}));
    sim_.pauses.push_back({process, world.now(), TimePoint::max()});
  }
}

void CoreLiveness::kill_all(HostId host) {
  World& world = sim_.world();
  for (const ProcessId process : sim_.processes) {
    if (world.process_host(process) == host && world.running(process)) world.kill(process);
  }
}

void CoreLiveness::heal() {
  for (InjectedFault& fault : sim_.unhealed) fault.heal();
  sim_.unhealed.clear();
}

std::string CoreLiveness::description() const {
  std::vector<std::string_view> names;
  for (const HostId host : *sim_.core) names.emplace_back(sim_.world().host_name(host));
  return fmt::format("healthy subset: {}; still faulty: {}; checking `eventually` conditions",
                     fmt::join(names, ", "), sim_.still_faulty);
}

}  // namespace piccolo::sim
