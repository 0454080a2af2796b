#include "piccolo/net_sim/detail/fault_effects.hpp"

#include <algorithm>

#include "process_instance.hpp"

namespace piccolo::detail {
namespace {

bool waits_in_vain(const TcpEnd& end) {
  using enum TcpEnd::State;
  const Connection& connection = end.connection();
  if (end.state() == syn_sent) {
    return connection.server_host != nowhere &&
           !connection.world.hosts[connection.server_host].owns(connection.target.address);
  }
  const TcpEnd& peer = end.role() == Role::client ? connection.server : connection.client;
  return end.state() == established &&
         (connection.forgotten || (peer.state() == dead && !end.has_received_fin()));
}

// The wait was an effect of the fault, even if no packet has met it.
void count_wait(WorldImpl& world, const TcpEnd& end, HostId own) {
  const Connection& connection = end.connection();
  const HostId peer = world.host_of(end.remote_endpoint().address, own);
  if (connection.forgotten) world.took_effect(FaultKind::dead_flow, {peer, own, connection.id});
  if (connection.client.has_lost_power() || connection.server.has_lost_power())
    world.took_effect(world.host(peer).off_by, {peer});
}

}  // namespace

bool WatchedFault::covers(const EffectSite& site) const noexcept {
  if (site.is_sync != is_of_syncs) return false;
  if (hosts.empty()) return true;
  if (reach == Reach::one_way) return site.sender == hosts[0] && site.host == hosts[1];
  const auto names = [this](HostId host) { return std::ranges::count(hosts, host) > 0; };
  if (reach == Reach::both_ways) return names(site.sender) && names(site.host);
  return reach == Reach::hosts ? site.host == hosts[0] : names(site.host) || names(site.sender);
}

void WatchedFault::add(Effect effect) {
  if (effects.empty() || (keeps_all_effects && effects.back() != effect)) effects.push_back(effect);
}

std::string with_remark(std::string line, std::string_view remark) {
  if (!remark.empty()) line.append(" (").append(remark).append(")");
  return line;
}

FaultEffects& FaultEffects::of(const World& world) noexcept { return world.impl_->effects; }

void FaultEffects::watch(WatchedFault fault) {
  auto& of_kind = faults_[static_cast<std::size_t>(fault.kind)];
  of_kind.push_back(std::make_shared<WatchedFault>(std::move(fault)));
}

std::shared_ptr<WatchedFault> FaultEffects::latest(FaultKind kind) const {
  return watches(kind) ? faults_[static_cast<std::size_t>(kind)].back() : nullptr;
}

void FaultEffects::add(FaultKind kind, const EffectSite& site, TimePoint now) {
  WatchedFault* last = nullptr;
  for (const auto& each : faults_[static_cast<std::size_t>(kind)]) {
    if (!each->covers(site)) continue;
    if (now <= each->until) each->add({now, site.lost_from});
    if (last == nullptr || each->until >= last->until) last = each.get();
  }
  if (last != nullptr && now > last->until) last->add({now, site.lost_from});
}

void FaultEffects::correct_clock(World& world, HostId host, Duration error) {
  Host& target = world.impl_->host(host);
  target.clock.correct_wall(error);
  if (target.wall_clock_stepped) target.wall_clock_stepped();
}

std::size_t FaultEffects::reset_dead_connections(World& world, ProcessId process) {
  const Process& holder = world.impl_->process(process);
  if (!holder.alive) return 0;
  std::vector<Connection*> dead;
  for (const TcpEnd* const end : holder.alive->ends) {
    if (!waits_in_vain(*end)) continue;
    dead.push_back(&end->connection());
    count_wait(*world.impl_, *end, holder.host);
  }
  for (Connection* const each : dead) {
    each->client.reset_by_gateway();
    each->server.reset_by_gateway();
  }
  return dead.size();
}

bool FaultEffects::is_found_by_name(const World& world, HostId host) {
  const auto& connects = world.impl_->connects;
  bool is_looked_up = false;
  for (HostId caller = 0; caller < world.host_count(); ++caller) {
    const auto found = connects.find(link_id(caller, host));
    if (caller == host || found == connects.end()) continue;
    if (found->second.begun > 0 && !found->second.has_looked_up) return false;
    is_looked_up |= found->second.has_looked_up;
  }
  return is_looked_up;
}

}  // namespace piccolo::detail
