#include "faults/arrival.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "faults/filter.hpp"
#include "world_impl.hpp"

namespace piccolo {
namespace {

FaultKind stop_at_dead_address(const Host& host, Packet& packet, const PacketView& view) {
  const std::uint8_t network = Host::network_in(view.destination.address);
  if (network < Host::first_dead_network) return FaultKind::new_address;
  const auto listed = std::ranges::find(host.dead_networks, network, &DeadNetwork::number);
  if (listed == host.dead_networks.end() || listed->refuses) refuse_packet(packet, view);
  return FaultKind::dead_address;
}

std::optional<FaultKind> stopping_fault(WorldImpl& world, Packet& packet) {
  const Host& host = world.hosts[packet.link->to];
  if (!host.up) return host.off_by;
  const bool is_local = packet.link->from == host.id;
  if (host.suspended_at && !is_local) return FaultKind::suspend;
  PacketView view;
  view.step = PacketStep::arrived;
  std::vector<std::byte> no_payload;
  packet.show(view, no_payload);
  if (!host.owns(view.destination.address)) return stop_at_dead_address(host, packet, view);
  if (view.protocol == PacketProtocol::tcp) {
    const auto& segment = static_cast<const Segment&>(packet);
    if (segment.connection->forgotten) return FaultKind::dead_flow;
    if (segment.has(Segment::forged)) return std::nullopt;
  }
  if (view.protocol == PacketProtocol::icmp && static_cast<const DatagramPacket&>(packet).forged)
    return std::nullopt;
  for (const std::shared_ptr<ActiveFilter>& filter : host.filters) {
    if (filter->stops(packet, view)) return FaultKind::filter;
  }
  return std::nullopt;
}

}  // namespace

bool is_stopped_on_arrival(WorldImpl& world, Packet& packet) {
  const std::optional<FaultKind> kind = stopping_fault(world, packet);
  if (kind) world.took_effect(*kind, {packet.link->to, packet.link->from, packet.subject});
  return kind.has_value();
}

// tcp_v4_err(): the message ends a connect, like the reset that stands for it here. On an open
// connection it is only remembered, and not even that for a probe, whose number is out of the
// window.
void refuse_packet(Packet& packet, const PacketView& view) {
  if (view.protocol == PacketProtocol::udp && view.udp.fragment == 0) {
    Datagram& body = *static_cast<DatagramPacket&>(packet).body;
    body.owner->answer_unreachable(body, packet.link->to, packet.link->from, true);
  }
  if (view.protocol != PacketProtocol::tcp) return;
  const auto& segment = static_cast<const Segment&>(packet);
  Connection& connection = *segment.connection;
  if (segment.flags == Segment::syn) return connection.server.forge_reset(segment);
  if (!segment.has(Segment::probe))
    (segment.to == Role::server ? connection.client : connection.server).note_unreachable();
}

}  // namespace piccolo
