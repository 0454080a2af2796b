// A stream is reset, or ends although its peer did not close it.

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/net_sim/detail/message_cut.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

// Null if the code of a world is injecting it.
std::shared_ptr<detail::WatchedFault> beginning_hup(const WorldImpl& world) {
  auto latest = world.effects.latest(FaultKind::hup);
  return latest && latest->from == world.trace.since_origin(world.now) ? latest : nullptr;
}

void hang_up_both(Connection& connection, HangUp how, detail::WatchedFault* watched) {
  if (watched != nullptr) {
    watched->hung_up = connection.id;
    watched->add({connection.world.trace.since_origin(connection.world.now)});
  }
  connection.world.fault_begins(FaultKind::hup, connection.id, static_cast<std::int64_t>(how));
  connection.client.hang_up(how);
  connection.server.hang_up(how);
}

bool is_open(const TcpEnd& end) noexcept {
  return end.state() == TcpEnd::State::established && end.held();
}

// The connection of the end that `pick` selects; null if there are no ends.
Connection* picked_connection(const std::vector<TcpEnd*>& ends, std::uint64_t pick) {
  return ends.empty() ? nullptr : &ends[scale_to(mix64(pick), ends.size())]->connection();
}

Connection* victim_of(const Hup& fault, WorldImpl& world) {
  world.host(fault.b);  // must exist
  std::vector<TcpEnd*> candidates;
  for (TcpEnd* const end : world.host(fault.a).ends) {
    const bool is_between = world.host_of(end->remote_endpoint().address, fault.a) == fault.b;
    if (is_open(*end) && is_between) candidates.push_back(end);
  }
  return picked_connection(candidates, fault.pick);
}

Connection* victim_of(const HupAny& fault, const WorldImpl& world) {
  std::vector<TcpEnd*> candidates;
  for (const Host& host : world.hosts) {
    for (TcpEnd* const end : host.ends) {
      if (is_open(*end)) candidates.push_back(end);
    }
  }
  return picked_connection(candidates, fault.pick);
}

Connection* named_connection(const Hup& fault, WorldImpl& world) {
  for (const HostId host : {fault.a, fault.b}) {
    for (TcpEnd* const end : world.host(host).ends) {
      if (end->connection().id == fault.pick && is_open(*end)) return &end->connection();
    }
  }
  return nullptr;
}

void hang_up_victim(Connection* victim, HangUp how) {
  if (victim != nullptr) hang_up_both(*victim, how, beginning_hup(victim->world).get());
}

// The client comes first.
std::string remark_on_victim(const Connection* victim) {
  if (victim == nullptr) return "no such stream was open";
  const TcpEnd& client = victim->client;
  return fmt::format("between {} at {} and {} at {}", client.owner_name(),
                     client.local_endpoint().canonical(), victim->server.owner_name(),
                     client.remote_endpoint().canonical());
}

}  // namespace

std::string detail::FaultEffects::remark_on(const World& world, const Hup& fault) {
  return remark_on_victim(victim_of(fault, *world.impl_));
}

std::string detail::FaultEffects::remark_on(const World& world, const HupAny& fault) {
  return remark_on_victim(victim_of(fault, *world.impl_));
}

std::string detail::FaultEffects::remark_on_connection(const World& world, const Hup& fault) {
  return remark_on_victim(named_connection(fault, *world.impl_));
}

void detail::FaultEffects::hang_up_connection(World& world, const Hup& fault) {
  Connection* const victim = named_connection(fault, *world.impl_);
  if (victim == nullptr) return;
  hang_up_victim(victim, fault.how);
  // The first request of a stream is sent before the handshake has ended at the server.
  if (victim->server.state() == TcpEnd::State::syn_received) victim->server.drop_half_open();
}

void Hup::apply(WorldImpl& world) const { hang_up_victim(victim_of(*this, world), how); }

void HupAny::apply(WorldImpl& world) const { hang_up_victim(victim_of(*this, world), how); }

InjectedFault Hup::InsideMessage::apply(WorldImpl& world) const {
  world.host(from);  // must exist
  Host& receiver = world.host(to);
  const std::uint64_t number = receiver.message_cuts_made++;
  receiver.message_cuts.emplace(number, Host::MessageCut{*this, beginning_hup(world)});
  return world.handle([&receiver, number] { receiver.message_cuts.erase(number); });
}

bool TcpEnd::cuts_message(const Segment& segment) noexcept {
  if (segment.length < 2 || segment.sequence != incoming_.received() || !is_open(*this))
    return false;
  const HostId sender = world().host_of(remote_.address, host_->id);
  const auto found = std::ranges::find_if(
      host_->message_cuts, [sender](const auto& each) { return each.second.fault.from == sender; });
  if (found == host_->message_cuts.end()) return false;
  const auto [cut, watched] = host_->message_cuts.extract(found).mapped();
  if (cut.pick != detail::cut_before_message) {
    incoming_.take(segment.sequence,
                   static_cast<std::uint32_t>(1 + cut.pick % (segment.length - 1)));
    readiness_changed(Cause::input);
  }
  if (watched != nullptr) {
    watched->remark = remark_on_victim(&connection_);
    if (watched->on_hang_up) watched->on_hang_up(watched->remark);
  }
  hang_up_both(connection_, cut.how, watched.get());
  return true;
}

}  // namespace piccolo
