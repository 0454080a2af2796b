// A host sleeps, like a laptop or a virtual machine that its hypervisor has stopped. What its
// kernel would send meanwhile, for a process that is killed, waits on the links.

#include "process_instance.hpp"

namespace piccolo {

InjectedFault Suspend::apply(WorldImpl& world) const {
  Host& target = world.host(host);
  if (!target.up || target.suspended_at) return {};
  world.fault_begins(kind, host);
  target.suspended_at = world.now;
  target.review_faults();
  for (const Process& process : target.processes) {
    if (process.alive) process.alive->freeze();
  }
  target.clock.stop(world.now);
  for (TcpEnd* const end : target.ends) end->stop_timer();
  for (const Host& other : world.hosts) world.link(host, other.id).hold_for_suspension();
  return world.handle([&world, &target, number = ++target.suspensions] {
    if (target.suspensions == number) world.wake(target);
  });
}

void WorldImpl::wake(Host& host) {
  if (!host.suspended_at) return;
  fault_ends(FaultKind::suspend, host.id);
  const Duration missed = now - *host.suspended_at;
  host.suspended_at.reset();
  host.review_faults();
  host.suspended_since_boot += missed;
  host.clock.resume(now, missed);
  for (TcpEnd* const end : host.ends) end->resume_timer(missed);
  for (const Host& other : hosts) link(host.id, other.id).release_after_suspension();
  if (host.wall_clock_stepped) host.wall_clock_stepped();
  for (const Process& process : host.processes) {
    if (!process.alive) continue;
    took_effect(FaultKind::suspend, {host.id});
    process.alive->resume();
  }
}

}  // namespace piccolo
