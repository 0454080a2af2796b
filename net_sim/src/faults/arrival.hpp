#pragma once

// The faults that stop a packet when it reaches its host.

#include "packet.hpp"

namespace piccolo {

class WorldImpl;

// Only needed unless `Host::takes_all`. Counts the fault, and sends its answer.
[[gnu::noinline]] bool is_stopped_on_arrival(WorldImpl& world, Packet& packet);

// Answers with "port unreachable", like the target REJECT of iptables.
void refuse_packet(Packet& packet, const PacketView& view);

}  // namespace piccolo
