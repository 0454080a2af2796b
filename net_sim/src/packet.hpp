#pragma once

// A packet on a link. While it is in flight, it is an event in the world's queue. TCP segments and
// datagrams come from pools of the world, and `recycle` returns them. `fire` delivers and recycles
// the packet if `Link::arrives` says so.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "event_queue.hpp"
#include "piccolo/net_sim/packet_tap.hpp"

namespace piccolo {

class Link;

struct Packet : Event {
  static constexpr std::size_t nowhere_queued = static_cast<std::size_t>(-1);

  virtual void recycle() noexcept = 0;
  // A new packet with the same contents, for a link that duplicates packets.
  virtual Packet& duplicate() = 0;
  // Fills in the parts of the view that depend on the kind of packet. If the payload is not
  // contiguous in memory, it is copied to `payload`.
  virtual void show(PacketView& view, std::vector<std::byte>& payload) const = 0;

  Link* link = nullptr;
  TimerKey* flow = nullptr;      // when the previous packet of the flow arrives; not overtaken
  std::uint64_t coordinate = 0;  // of its random draws
  TimePoint departs;             // when it leaves the queue of a link with limited bandwidth
  std::size_t link_slot = nowhere_queued;
  bool in_order = false;  // it must not overtake the previous packet of its flow

  // For the trace.
  std::uint64_t subject = 0;     // the id of its connection or socket
  std::uint64_t sequence = 0;    // the offset in the stream, or the number of the datagram
  std::uint32_t length = 0;      // of the payload
  std::uint32_t wire_bytes = 0;  // with all headers
  std::uint16_t tag = 0;         // flags or fragment

 protected:
  ~Packet() = default;
};

}  // namespace piccolo
