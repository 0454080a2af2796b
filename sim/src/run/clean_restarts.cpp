#include "run/clean_restarts.hpp"

#include <algorithm>

#include "run/simulation_impl.hpp"

namespace piccolo::sim {

void CleanRestarts::fault_began(const Fault& fault, TimePoint until) {
  using enum FaultKind;
  const World& world = *sim_.the_world;
  const auto keep_down = [&](ProcessId node) {
    down_until_[node] = std::max(down_until_[node], until);
  };
  if (fault.kind == recreate || fault.kind == new_disk || is_orderly_move(fault)) {
    for (const ProcessId each : sim_.processes) {
      if (world.process_host(each) == fault.subjects.front()) keep_down(each);
    }
  }
  if (fault.kind != stop && fault.kind != crash && fault.kind != upgrade) return;
  const ProcessId node = fault.subjects.front();
  if (fault.kind == upgrade || (fault.kind == crash && world.running(node))) keep_down(node);
  if (fault.kind != stop || !world.running(node)) return;
  stopped_.try_emplace(node);
  if (sim_.stopping.insert(node).second && sim_.output.is_existing_program(node))
    sim_.limit_stop(node);
}

void CleanRestarts::fault_ended(const Fault& fault) {
  if (fault.kind != FaultKind::stop) return;
  const ProcessId node = fault.subjects.front();
  const auto found = stopped_.find(node);
  if (found == stopped_.end() || found->second) return;
  sim_.the_world->running(node) ? wait_for_end(fault) : restart(node);
}

void CleanRestarts::wait_for_end(const Fault& fault) {
  const World& world = *sim_.the_world;
  const ProcessId node = fault.subjects.front();
  const TimePoint latest = world.now() + sim_.stop_timeout_of(node);
  stopped_[node] = latest;
  sim_.note(world.process_name(node) + " is still stopping; it starts again when it has ended");
  sim_.resolver.prolong(fault, {world, sim_.scene(), latest, {}});
  move_end_of_fault(node, world.now(), TimePoint::max());
}

void CleanRestarts::process_ended(ProcessId process) {
  const auto found = stopped_.find(process);
  if (found == stopped_.end() || !found->second) return;
  sim_.resolver.release(process, sim_.the_world->process_host(process), *found->second);
  move_end_of_fault(process, TimePoint::max(), sim_.the_world->now());
  restart(process);
}

// It excuses errors for as long as the node is away.
void CleanRestarts::move_end_of_fault(ProcessId node, TimePoint from, TimePoint to) {
  const HostId host = sim_.the_world->process_host(node);
  for (piccolo::detail::BegunFault& each : sim_.facts.faults) {
    if (each.kind == FaultKind::stop && each.hosts.front() == host && each.until == from)
      each.until = to;
  }
}

void CleanRestarts::restart(ProcessId node) {
  World& world = *sim_.the_world;
  stopped_.erase(node);
  if (sim_.phase == RunPhase::shutdown || down_until_[node] > world.now()) return;
  world.at(world.now(), [&world, node, &lost = sim_.facts.lost_hosts] {
    if (!lost.contains(world.process_host(node))) world.start(node);
  });
}

}  // namespace piccolo::sim
