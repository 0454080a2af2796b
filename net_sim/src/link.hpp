#pragma once

// One direction between two hosts, or the loopback of a host: the link model and its packets in
// flight. Faults can hold, throttle and cut a link.

#include <cstdint>
#include <utility>
#include <vector>

#include "packet.hpp"
#include "piccolo/net_sim/link_model.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/trace.hpp"
#include "slot_list.hpp"

namespace piccolo {

class WorldImpl;
struct Host;

class Link {
 public:
  Link(WorldImpl& world, HostId source, HostId target, const LinkOptions& options,
       std::uint64_t draws) noexcept;

  // Takes ownership of the packet, delivers or loses it, and recycles it.
  void send(Packet& packet) noexcept;
  // The packet is at the end of the link. Returns false if it is lost there, and so recycled.
  bool arrives(Packet& packet) noexcept;

  void count_cut(std::uint64_t flow) noexcept;  // counts a loss because the link is cut

  void reseed(std::uint64_t draws) noexcept { draws_ = draws; }

  // For `sockets::LoopbackScope`: packets wait from the first call, and arrive in the second one.
  // False if the link collects already, or must keep its timing.
  bool begin_collecting() noexcept;
  void deliver_collected() noexcept;

  // ---- faults ----
  void hold() noexcept { ++holds_; }
  void release();  // the packets continue in their order
  void hold_for_suspension() noexcept {
    hold();
    is_suspended_ = true;
  }
  void release_after_suspension() {
    if (std::exchange(is_suspended_, false)) release();
  }
  void throttle(std::uint64_t bytes_per_second);
  void unthrottle(std::uint64_t bytes_per_second);

  // The MTU by which the kernels size their packets. It is the value at the first use, because
  // nothing informs the kernels of later changes.
  std::uint32_t known_mtu() noexcept {
    if (known_mtu_ == 0) known_mtu_ = model.options().mtu_bytes;
    return known_mtu_;
  }

  const HostId from;
  const HostId to;
  LinkModel model;
  std::uint32_t swizzled = 0;  // how many of the model's cuts belong to a swizzle

 private:
  [[gnu::noinline]] void keep(Packet& packet) noexcept;  // while the link is held
  void travel(Packet& packet) noexcept;
  [[gnu::noinline]] void travel_through_model(Packet& packet) noexcept;
  void schedule(Packet& packet, TimePoint at) noexcept;
  void schedule_copy(Packet& packet, TimePoint at) noexcept;
  [[gnu::noinline]] void lose(Packet& packet, PacketFate::Loss why) noexcept;
  void record(EventKind kind, PacketStep step, const Packet& packet) noexcept;
  [[gnu::noinline]] void show(PacketStep step, const Packet& packet) noexcept;
  void count(const PacketFate& fate, std::uint64_t flow) noexcept;
  void redistribute();  // after a change of the rate: new times for the packets in the queue

  WorldImpl& world_;
  const Host& target_;
  std::uint64_t draws_;  // the key of its random draws; their other coordinate is the packet
  std::uint32_t holds_ = 0;
  bool collects_ = false;        // the only hold is that of `begin_collecting`
  bool is_suspended_ = false;    // one hold is that of its suspended source
  std::uint32_t known_mtu_ = 0;  // 0: not used yet
  std::vector<Packet*> held_;
  SlotList<Packet, &Packet::link_slot> queued_;  // on a limited link, until they arrive
};

}  // namespace piccolo
