// Faults of one direction of a link: slower, lossy, and so on. Cuts are in partition.cpp.

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

template <class Fault>
InjectedFault add(WorldImpl& world, const Fault& fault, const LinkFault& effect,
                  std::int64_t amount) {
  LinkModel& model = world.link(fault.from, fault.to).model;
  model.add(effect);
  return world.lasting_fault(Fault::kind, link_id(fault.from, fault.to), amount,
                             [&model, effect] { model.remove(effect); });
}

}  // namespace

InjectedFault Delay::apply(WorldImpl& world) const {
  return add(world, *this, {.delay = by}, by.count());
}

InjectedFault Loss::apply(WorldImpl& world) const {
  return add(world, *this, {.loss_ppm = ppm}, ppm);
}

InjectedFault Duplicate::apply(WorldImpl& world) const {
  return add(world, *this, {.duplicate_ppm = ppm}, ppm);
}

InjectedFault Reorder::apply(WorldImpl& world) const {
  return add(world, *this, {.reorder_ppm = ppm, .reorder_by = by}, ppm);
}

InjectedFault Hold::apply(WorldImpl& world) const {
  Link& link = world.link(from, to);
  link.hold();
  return world.lasting_fault(kind, link_id(from, to), 0, [&link] { link.release(); });
}

InjectedFault Throttle::apply(WorldImpl& world) const {
  PICCOLO_ASSERT(bytes_per_second > 0, "a link cannot be throttled to 0 bytes/s: cut it instead");
  Link& link = world.link(from, to);
  link.throttle(bytes_per_second);
  return world.lasting_fault(kind, link_id(from, to), static_cast<std::int64_t>(bytes_per_second),
                             [&link, rate = bytes_per_second] { link.unthrottle(rate); });
}

InjectedFault detail::AllLinks::apply(WorldImpl& world) const {
  const LinkFault effect{delay,      loss_ppm, duplicate_ppm, reorder_ppm,
                         reorder_by, jitter,   rare_jitter};
  const std::uint64_t rate = bytes_per_second;
  const auto begin = [effect, rate](Link& link) {
    link.model.add(effect);
    if (rate > 0) link.throttle(rate);
  };
  const auto end = [effect, rate](Link& link) {
    link.model.remove(effect);
    if (rate > 0) link.unthrottle(rate);
  };
  const auto all = [](HostId, HostId) { return true; };
  return world.lasting_fault(kind, UINT64_MAX, 0, world.add_wide_fault({all, begin, end}));
}

}  // namespace piccolo
