#include "excuses.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <ranges>

#include "fault_blame.hpp"

namespace piccolo::programs {
namespace {

// No event says who has looked up a name, or which host an old address belonged to.
bool can_hit_anyone(const BegunFault& fault) {
  using enum FaultKind;
  return fault.hosts.empty() || fault.kind == names || fault.kind == dead_address ||
         fault.kind == new_address;
}

// The other kinds can matter before any packet or call has met them, as a crash does.
bool acts_when_observed(const BegunFault& fault) {
  using enum FaultKind;
  if (fault.kind == port_taken && fault.process) return false;  // this form also kills the node
  constexpr std::array kinds{refuse,     delay,      hup,       partition,  loss,
                             duplicate,  hold,       throttle,  swizzle,    port_taken,
                             short_io,   names,      filter,    disk_error, ignored_sync,
                             read_error, torn_write, dead_flow, reorder};
  return std::ranges::count(kinds, fault.kind) > 0;
}

bool was_observed(const BegunFault& fault) {
  return fault.watched == nullptr || fault.watched->has_acted();
}

bool leaves_only_connections(const BegunFault& fault) {
  using enum FaultKind;
  constexpr std::array kinds{refuse,    delay, hup,      partition, loss,    pause,
                             duplicate, hold,  throttle, swizzle,   reorder, short_io};
  return std::ranges::count(kinds, fault.kind) > 0;
}

}  // namespace

Excuses::Excuses(sim::Simulation& simulation, const RunProcesses& processes,
                 const Connections& connections)
    : world_(simulation.world()),
      begun_(simulation.facts().faults),
      processes_(processes),
      connections_(connections) {
  world_.add_observer(*this);
}

Excuses::Faults Excuses::effective() const {
  Faults faults;
  std::ranges::copy_if(begun_, std::back_inserter(faults), [](const BegunFault& each) {
    return each.kind != FaultKind::action && (!acts_when_observed(each) || was_observed(each));
  });
  return faults;
}

bool Excuses::has_any_fault() const { return !effective().empty(); }

void Excuses::node_went_down(ProcessId node) {
  down_[node] = exits_.size();
  exits_.push_back({FaultKind::crash,
                    world_.process_name(node) + " exited",
                    world_.now(),
                    TimePoint::max(),
                    {world_.process_host(node)}});
}

void Excuses::program_started(ProcessId process) {
  if (const auto found = down_.extract(process)) exits_[found.mapped()].until = world_.now();
}

const sim::ProgramSection* Excuses::section_on(HostId host) const {
  for (const RunProcesses::Node& node : processes_.nodes) {
    if (world_.process_host(node.run) == host) return node.section;
  }
  return nullptr;
}

// Those of other clients say nothing about this one.
std::vector<HostPair> Excuses::links_since(HostId host, TimePoint began) const {
  std::vector<HostPair> links;
  for (const auto& [hosts, use] : connections_.uses()) {
    if (use.last_request >= began && (hosts.caller == host || section_on(hosts.caller) != nullptr))
      links.push_back(hosts);
  }
  return links;
}

void Excuses::add_pass(HostId host, TimePoint began, Proof& proof) {
  proof.any = began;
  const std::vector<HostPair> links = links_since(host, began);
  for (const HostPair link : links) proof.links[link] = began;
  const std::set<HostId> servers = connections_.servers_behind(host);
  for (const HostPair link : links) {
    if (!servers.contains(link.caller)) continue;
    Proof& of_node = proofs_of_nodes_[link.server];
    of_node.any = std::max(of_node.any.value_or(began), began);
    for (const HostPair each : links) of_node.links[each] = std::max(of_node.links[each], began);
  }
}

// A link that was first used after the fault only carries its effects from the server's side.
bool Excuses::is_unproven(const BegunFault& fault, const std::vector<HostPair>& links,
                          const Proof& proof) const {
  if (!proof.any || fault.until >= *proof.any) return true;
  return std::ranges::any_of(links, [&](HostPair link) {
    const auto found = proof.links.find(link);
    if (found != proof.links.end() && found->second > fault.until) return false;
    if (connections_.uses().at(link).first_request <= fault.until || can_hit_anyone(fault))
      return true;
    const std::set<HostId> servers = connections_.servers_behind(link.server);
    return std::ranges::any_of(fault.hosts, [&](HostId each) { return servers.contains(each); });
  });
}

Excuses::Faults Excuses::current(HostId host, TimePoint began, const Proof& proof,
                                 bool is_outage) const {
  const std::set<HostId> dependencies = connections_.dependencies_of(host);
  std::vector<HostPair> links = links_since(host, began);
  std::erase_if(links, [&](HostPair each) { return !dependencies.contains(each.caller); });
  Faults faults = effective();
  std::ranges::copy(exits_, std::back_inserter(faults));
  std::erase_if(faults, [&](const BegunFault& each) {
    return !is_unproven(each, links, proof) && !is_met(each, began, is_outage) &&
           !(is_outage && has_hit_cluster(each));
  });
  return faults;
}

Excuses::Faults Excuses::candidates(HostId host, TimePoint began, const Proof& proof,
                                    bool is_outage) const {
  Faults faults = current(host, began, proof, is_outage);
  std::ranges::copy_if(begun_, std::back_inserter(faults), [&](const BegunFault& each) {
    return is_outage && each.kind != FaultKind::action && has_interrupted_work(each);
  });
  return faults;
}

bool Excuses::explains_outage(HostId host, TimePoint began, const Proof& proof) const {
  Faults faults = current(host, began, proof, true);
  std::erase_if(faults, [&](const BegunFault& each) {
    return each.is_of_all_links && !has_missed_reply(began) && !has_hit_cluster(each);
  });
  return concerns(faults, host);
}

bool Excuses::has_missed_reply(TimePoint since) const {
  const auto is_of_node = [this](HostPair link) { return section_on(link.caller) != nullptr; };
  for (const Connections::Break& each : connections_.breaks() | std::views::reverse) {
    if (each.at < since) break;
    if (each.has_lost_request && is_of_node(each.hosts)) return true;
  }
  const auto is_waiting = [&](const auto& each) {
    return is_of_node(each.second.hosts) && !each.second.request.empty();
  };
  const auto was_not_connected = [&](const auto& each) {
    return is_of_node(each.first) && each.second.last_refusal >= since;
  };
  return std::ranges::any_of(connections_.open(), is_waiting) ||
         std::ranges::any_of(connections_.uses(), was_not_connected);
}

bool Excuses::has_interrupted_work(const BegunFault& fault) const {
  return std::ranges::any_of(connections_.interruptions(), [&fault](const auto& each) {
    return each.at >= fault.from && each.at <= fault.until && !fault.is_of_link &&
           std::ranges::count(fault.hosts, each.host) > 0;
  });
}

// A connection is in doubt until something has arrived that was written after the fault.
bool Excuses::is_met(const BegunFault& fault, TimePoint began, bool is_outage) const {
  for (const Connections::Break& each : connections_.breaks() | std::views::reverse) {
    if (each.at < began) break;
    if (each.delivered <= fault.until && touches(fault, each.hosts)) return true;
  }
  for (const auto& [id, each] : connections_.open()) {
    // An end whose peer has gone can hold a lock.
    const bool is_stuck =
        each.unread[0] > 0 || each.unread[1] > 0 || (is_outage && each.has_closed_end);
    if (is_stuck && each.delivered <= fault.until && touches(fault, each.hosts)) return true;
  }
  return is_outage && std::ranges::any_of(connections_.uses(), [&](const auto& each) {
           return each.second.last_refusal >= began &&
                  (can_hit_anyone(fault) || touches(fault, each.first));
         });
}

// Members call each other, or are replicas of one section.
bool Excuses::has_hit_cluster(const BegunFault& fault) const {
  if (fault.kind == FaultKind::pause && !was_observed(fault)) return false;  // no timer was late
  return std::ranges::any_of(connections_.uses(), [&](const auto& each) {
    const auto [caller, server] = each.first;
    const sim::ProgramSection* const section = section_on(caller);
    if (caller == server || section == nullptr || section_on(server) == nullptr) return false;
    return (section == section_on(server) || connections_.uses().contains({server, caller})) &&
           touches(fault, each.first);
  });
}

bool Excuses::concerns(const Faults& faults, HostId host) const {
  const std::set<HostId> dependencies = connections_.dependencies_of(host);
  const auto is_needed = [&dependencies](HostId each) { return dependencies.contains(each); };
  return std::ranges::any_of(faults, [&](const BegunFault& each) {
    if (each.is_of_all_links) return dependencies.size() > 1;
    if (can_hit_anyone(each)) return true;
    if (each.is_of_link && !connections_.have_talked(each.hosts[0], each.hosts[1])) return false;
    return std::ranges::any_of(each.hosts, is_needed);
  });
}

Excuses::Faults Excuses::so_far(HostId host) const {
  Faults faults = effective();
  std::erase_if(faults, [&](const BegunFault& each) { return !concerns({each}, host); });
  return faults;
}

bool Excuses::excuses_exit(HostId host) const {
  const Faults faults = so_far(host);
  if (faults.empty()) return false;
  const auto proof = proofs_of_nodes_.find(host);
  if (proof == proofs_of_nodes_.end()) return true;
  return !std::ranges::all_of(faults, leaves_only_connections) ||
         concerns(current(host, proof->second.any.value_or(TimePoint()), proof->second, true),
                  host);
}

Excuses::Faults Excuses::of_link(HostPair hosts, TimePoint since) const {
  Faults faults = effective();
  std::erase_if(faults, [&](const BegunFault& each) {
    return each.is_of_all_links || each.until < since || !touches(each, hosts);
  });
  return faults;
}

bool Excuses::is_held_up(HostId host, TimePoint since, const BegunFault* ignored) const {
  const auto is_ignored = [ignored](const BegunFault& each) {
    return ignored != nullptr && each.watched == ignored->watched;
  };
  Faults faults = effective();
  std::ranges::copy(exits_, std::back_inserter(faults));
  std::erase_if(faults,
                [&](const BegunFault& each) { return each.until < since || is_ignored(each); });
  const bool is_slow = std::erase_if(faults, std::mem_fn(&BegunFault::is_of_all_links)) > 0;
  const std::set<HostId> dependencies = connections_.dependencies_of(host);
  return concerns(faults, host) || std::ranges::any_of(connections_.open(), [&](const auto& entry) {
           const Connections::Connection& each = entry.second;
           return dependencies.contains(each.hosts.caller) &&
                  (each.unread[0] > 0 || each.unread[1] > 0) &&
                  (is_slow ||
                   !std::ranges::all_of(of_link(each.hosts, each.delivered), is_ignored));
         });
}

}  // namespace piccolo::programs
