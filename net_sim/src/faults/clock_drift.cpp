// The clocks of a host run too fast or too slow. The timers of its processes use its time, so they
// are rescheduled when the rate changes. The kernel's own timers, those of TCP, use true time.

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

void set_rate(WorldImpl& world, Host& host, std::int32_t ppm) {
  host.clock.drift(world.now, ppm);
  for (const Process& process : host.processes) {
    if (process.alive) process.alive->clock.set_alarm();
  }
}

}  // namespace

InjectedFault ClockDrift::apply(WorldImpl& world) const {
  PICCOLO_ASSERT(ppm >= -HostClock::drift_max && ppm <= HostClock::drift_max,
                 "a clock can drift by at most 100,000 ppm");
  Host& target = world.host(host);
  world.fault_begins(kind, host, ppm);
  set_rate(world, target, ppm);
  return world.handle([&world, &target, number = ++target.drifts] {
    world.fault_ends(kind, target.id);
    const bool replaced = target.drifts != number;
    if (!replaced) set_rate(world, target, 0);
  });
}

}  // namespace piccolo
