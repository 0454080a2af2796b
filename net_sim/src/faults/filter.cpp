// A firewall or gateway between two hosts stops some packets, or ends some connections.

#include "faults/filter.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "faults/arrival.hpp"
#include "piccolo/core/assert.hpp"
#include "world_impl.hpp"

namespace piccolo {
namespace {

void check_gateway(WorldImpl& world, HostId a, HostId b, const PacketSelector& selector) {
  PICCOLO_ASSERT(&world.host(a) != &world.host(b), "there is no gateway within one host");
  PICCOLO_ASSERT(selector.idle.count() >= 0, "an idle time cannot be negative");
}

bool selects_flow(const PacketSelector& selector, PacketProtocol protocol, const Endpoint& one,
                  const Endpoint& other) noexcept {
  return selector.protocol.value_or(protocol) == protocol &&
         selector.family.value_or(one.address.family()) == one.address.family() &&
         (selector.port == 0 || selector.port == one.port || selector.port == other.port);
}

bool selects_size(const PacketSelector& selector, std::uint32_t bytes) noexcept {
  return bytes > selector.above_bytes &&
         (selector.below_bytes == 0 || bytes < selector.below_bytes);
}

TimePoint last_packet_of(const Connection& connection) noexcept {
  return std::max(connection.client.last_sent(), connection.server.last_sent());
}

// The ends at `a` of the selected connections.
std::vector<TcpEnd*> selected_ends(WorldImpl& world, HostId a, HostId b,
                                   const PacketSelector& selector) {
  std::vector<TcpEnd*> ends;
  for (TcpEnd* const end : world.hosts[a].ends) {
    const Endpoint remote = end->remote_endpoint();
    const bool is_idle =
        selector.idle.count() == 0 || world.now - last_packet_of(end->connection()) > selector.idle;
    if (end->state() == TcpEnd::State::established && world.host_of(remote.address, a) == b &&
        is_idle && selects_flow(selector, PacketProtocol::tcp, end->local_endpoint(), remote))
      ends.push_back(end);
  }
  return ends;
}

}  // namespace

ActiveFilter::ActiveFilter(WorldImpl& world, const Filter& filter)
    : world_(world), filter_(filter), since_(world.now) {
  if (filter.packets.idle.count() == 0) return;
  for (const HostId host : {filter.from, filter.to}) {
    for (const TcpEnd* const end : world.hosts[host].ends)
      tcp_flows_[end->connection().id].last = last_packet_of(end->connection());
  }
}

bool ActiveFilter::is_idle(const Packet& packet, const PacketView& view) {
  const TimePoint now = world_.now;
  if (view.protocol == PacketProtocol::icmp) return false;
  if (view.protocol == PacketProtocol::tcp) {
    TcpFlow& flow = tcp_flows_.try_emplace(packet.subject, TcpFlow{now}).first->second;
    // A SYN makes the gateway's entry.
    const bool opens = view.tcp.flags.syn && !view.tcp.flags.ack;
    flow.has_expired = !opens && (flow.has_expired || now - flow.last > filter_.packets.idle);
    flow.last = now;
    return flow.has_expired;
  }
  const HostId sender = packet.link->from;
  const UdpFlow unknown{since_, filter_.both_ways ? sender : filter_.to};
  UdpFlow& flow =
      udp_flows_.try_emplace(std::minmax(view.source, view.destination), unknown).first->second;
  if (sender != flow.inside && now - flow.last > filter_.packets.idle) return true;
  flow.last = now;
  return false;
}

bool ActiveFilter::stops(Packet& packet, const PacketView& view) {
  const Link& link = *packet.link;
  const bool goes_there = link.from == filter_.from && link.to == filter_.to;
  if (!goes_there && (link.from != filter_.to || link.to != filter_.from)) return false;
  const PacketSelector& selector = filter_.packets;
  if (!selects_flow(selector, view.protocol, view.source, view.destination)) return false;
  if (selector.idle.count() > 0 && !is_idle(packet, view)) return false;
  if ((!goes_there && !filter_.both_ways) || !selects_size(selector, packet.wire_bytes))
    return false;
  if (filter_.action == Filter::Action::refuse) refuse_packet(packet, view);
  if (filter_.action == Filter::Action::drop || filter_.action == Filter::Action::refuse)
    return true;
  if (view.protocol != PacketProtocol::tcp) return false;
  const auto& segment = static_cast<const Segment&>(packet);
  TcpEnd& receiver = segment.connection->end(segment.to);
  if (!segment.has(Segment::rst)) receiver.forge_reset(segment);
  if (filter_.action == Filter::Action::reset_both_ends) receiver.reset_by_gateway();
  return true;
}

InjectedFault Filter::apply(WorldImpl& world) const {
  check_gateway(world, from, to, packets);
  const auto active = std::make_shared<ActiveFilter>(world, *this);
  const std::array hosts{&world.hosts[from], &world.hosts[to]};
  for (Host* const host : hosts) {
    host->filters.push_back(active);
    host->review_faults();
  }
  return world.lasting_fault(kind, link_id(from, to), static_cast<std::int64_t>(action),
                             [hosts, active] {
                               for (Host* const host : hosts) {
                                 std::erase(host->filters, active);
                                 host->review_faults();
                               }
                             });
}

void ResetFlows::apply(WorldImpl& world) const {
  check_gateway(world, a, b, connections);
  const std::vector<TcpEnd*> ends = selected_ends(world, a, b, connections);
  if (ends.empty()) return;
  world.fault_begins(kind, link_id(a, b), std::ssize(ends));
  world.took_effect(kind, {b, a}, ends.size());
  for (TcpEnd* const end : ends) {
    if (both_ends) {
      end->connection().client.reset_by_gateway();
      end->connection().server.reset_by_gateway();
    } else {
      end->reset_by_gateway();
    }
  }
}

void ForgetFlows::apply(WorldImpl& world) const {
  check_gateway(world, a, b, connections);
  const std::vector<TcpEnd*> ends = selected_ends(world, a, b, connections);
  if (ends.empty()) return;
  world.fault_begins(kind, link_id(a, b), std::ssize(ends));
  for (const TcpEnd* const end : ends) end->connection().forgotten = true;
  for (const HostId host : {a, b}) {
    world.hosts[host].has_dead_ends = true;
    world.hosts[host].review_faults();
  }
}

}  // namespace piccolo
