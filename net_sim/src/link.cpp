#include "link.hpp"

#include <algorithm>
#include <utility>

#include "faults/arrival.hpp"
#include "piccolo/core/assert.hpp"
#include "world_impl.hpp"

namespace piccolo {

Link::Link(WorldImpl& world, HostId source, HostId target, const LinkOptions& options,
           std::uint64_t draws) noexcept
    : from(source),
      to(target),
      model(options),
      world_(world),
      target_(world.hosts[target]),
      draws_(draws) {}

void Link::send(Packet& packet) noexcept {
  packet.link = this;
  record(EventKind::packet_sent, PacketStep::sent, packet);
  if (holds_ > 0) return keep(packet);
  travel(packet);
}

void Link::keep(Packet& packet) noexcept {
  if (!collects_ && !is_suspended_) world_.took_effect(FaultKind::hold, {to, from});
  held_.push_back(&packet);
}

bool Link::begin_collecting() noexcept {
  const LatencyModel& latency = model.options().latency;
  const bool is_fast = latency.base + latency.spread <= WorldOptions().loopback.latency.base;
  if (holds_ > 0 || !model.is_plain() || !is_fast) return false;
  holds_ = 1;
  collects_ = true;
  return true;
}

// These can overtake a packet that a timer has just sent. It is nearly always an acknowledgement,
// and waiting behind it would delay all packets of a busy connection.
void Link::deliver_collected() noexcept {
  std::size_t next = 0;
  while (next < held_.size()) held_[next++]->fire();  // answers join the list
  held_.clear();
  holds_ = 0;
  collects_ = false;
}

void Link::travel(Packet& packet) noexcept {
  if (!model.is_plain()) return travel_through_model(packet);
  Draws draws(packet.coordinate ^ draws_);
  packet.in_order = true;
  const TimePoint arrival = saturating_add(world_.now, model.options().latency.draw(draws));
  schedule(packet, std::max(arrival, packet.flow->at));
}

void Link::travel_through_model(Packet& packet) noexcept {
  Draws draws(packet.coordinate ^ draws_);
  const PacketFate fate = model.send(world_.now, packet.wire_bytes, packet.flow->at, draws);
  count(fate, packet.subject);
  if (fate.copies == 0) return lose(packet, fate.loss);
  packet.in_order = !fate.reordered;
  packet.departs = fate.departs;
  if (fate.copies == 2) schedule_copy(packet, fate.arrivals[1]);
  schedule(packet, fate.arrivals[0]);
  if (model.is_limited() && fate.departs > world_.now) queued_.insert(packet);
}

// A packet that is in order never arrives before the previous one of its flow. If both arrive at
// the same time, its event comes right after the other.
void Link::schedule(Packet& packet, TimePoint at) noexcept {
  TimerKey key{at, world_.tie(packet.coordinate)};
  if (packet.in_order) {
    TimerKey& last = *packet.flow;
    last = last < key ? key : TimerKey{last.at, last.tie + 1};
    key = last;
  }
  world_.schedule(packet, key.at, key.tie);
}

void Link::schedule_copy(Packet& packet, TimePoint at) noexcept {
  Packet& copy = packet.duplicate();
  copy.link = this;
  copy.coordinate = mix64(packet.coordinate);
  copy.in_order = false;
  record(EventKind::packet_duplicated, PacketStep::duplicated, copy);
  schedule(copy, at);
}

bool Link::arrives(Packet& packet) noexcept {
  queued_.erase(packet);
  const bool is_cut = model.is_cut();
  if (is_cut || (!target_.takes_all && is_stopped_on_arrival(world_, packet))) [[unlikely]] {
    lose(packet, is_cut ? PacketFate::Loss::cut : PacketFate::Loss::none);
    return false;
  }
  record(EventKind::packet_arrived, PacketStep::arrived, packet);
  return true;
}

void Link::count_cut(std::uint64_t flow) noexcept {
  if (swizzled > 0) world_.took_effect(FaultKind::swizzle, {to, from, flow});
  if (model.cuts() > swizzled) world_.took_effect(FaultKind::partition, {to, from, flow});
}

void Link::lose(Packet& packet, PacketFate::Loss why) noexcept {
  if (why == PacketFate::Loss::cut) count_cut(packet.subject);
  record(EventKind::packet_lost, PacketStep::lost, packet);
  packet.recycle();
}

void Link::count(const PacketFate& fate, std::uint64_t flow) noexcept {
  const auto bit = [this, flow](bool happened, FaultKind kind) {
    if (happened) world_.took_effect(kind, {to, from, kind == FaultKind::loss ? flow : 0});
  };
  bit(fate.delayed_by_fault, FaultKind::delay);
  bit(fate.loss == PacketFate::Loss::fault, FaultKind::loss);
  bit(fate.duplicated_by_fault, FaultKind::duplicate);
  bit(fate.reordered_by_fault, FaultKind::reorder);
  bit(fate.throttled_by_fault, FaultKind::throttle);
}

void Link::record(EventKind kind, PacketStep step, const Packet& packet) noexcept {
  world_.record(kind, packet.subject, packet.tag, packet.sequence, packet.length);
  if (world_.tap != nullptr) [[unlikely]]
    show(step, packet);
}

void Link::show(PacketStep step, const Packet& packet) noexcept {
  PacketView view;
  view.id = packet.coordinate;
  view.step = step;
  view.at = world_.trace.since_origin(world_.now);
  view.from = from;
  view.to = to;
  view.flow = packet.subject;
  view.wire_bytes = packet.wire_bytes;
  std::vector<std::byte> payload;
  packet.show(view, payload);
  const detail::OutsideProgram outside(world_.code);
  world_.tap->packet(view);
}

void Link::release() {
  PICCOLO_ASSERT(holds_ > 0, "cannot release a link that is not held");
  if (--holds_ > 0) return;
  for (Packet* const packet : std::exchange(held_, {})) travel(*packet);
}

void Link::throttle(std::uint64_t bytes_per_second) {
  model.throttle(bytes_per_second);
  redistribute();
}

void Link::unthrottle(std::uint64_t bytes_per_second) {
  model.unthrottle(bytes_per_second);
  redistribute();
}

void Link::redistribute() {
  std::vector<Packet*> waiting;
  for (Packet* const packet : queued_) {
    if (packet->departs > world_.now) waiting.push_back(packet);
  }
  std::sort(waiting.begin(), waiting.end(), [](const Packet* a, const Packet* b) {
    return a->departs != b->departs ? a->departs < b->departs : a->coordinate < b->coordinate;
  });
  model.empty_queue(world_.now);
  // Reset the arrival times of the flows. Otherwise the first packet would wait for the last one.
  for (Packet* const packet : waiting) {
    if (packet->in_order) *packet->flow = TimerKey{world_.now, 0};
  }
  for (Packet* const packet : waiting) {
    const TimePoint departs = model.depart(world_.now, packet->wire_bytes);
    const Duration on_the_way = packet->due().at - packet->departs;
    packet->departs = departs;
    TimePoint arrives = saturating_add(departs, on_the_way);
    if (packet->in_order) arrives = std::max(arrives, packet->flow->at);
    schedule(*packet, arrives);
  }
}

}  // namespace piccolo
