// What a world can ask of nodes that use `ReloadSignal` or a set of peers.

#include <fmt/format.h>

#include "piccolo/sim/simulation.hpp"
#include "run/simulation_impl.hpp"

namespace piccolo::sim {

namespace {

Task<void> send_reload(World* world, ProcessId node) {
  world->reload(node);
  co_return;
}

// A node, and a peer that has not joined it.
std::optional<std::pair<ProcessId, ProcessId>> first_unmet(Simulation& sim,
                                                           const std::vector<ProcessId>& nodes) {
  const World& world = sim.world();
  for (const ProcessId node : nodes) {
    if (!sim.in_core(world.process_host(node))) continue;
    for (const ProcessId peer : nodes) {
      if (peer != node && sim.in_core(world.process_host(peer)) && !world.has_joined(node, peer))
        return std::pair(node, peer);
    }
  }
  return std::nullopt;
}

std::string unmet_text(const World& world, ProcessId node, ProcessId peer) {
  for (const ProcessId each : {node, peer}) {
    if (!world.running(each)) return fmt::format("{} is not running", world.process_name(each));
  }
  return fmt::format(
      "{} has not joined a set of peers of {}; look for `Cannot reach peer` in its log",
      world.process_name(peer), world.process_name(node));
}

}  // namespace

void Simulation::add_reloads(ProcessId node) {
  World& in = world();
  const ProcessId sender = add_helper(in.process_host(node), in.process_name(node) + "-reload",
                                      [&in, node](Env&) { return send_reload(&in, node); });
  add_action(node, sender);
}

void Simulation::peers_meet_again(Duration within, std::vector<ProcessId> nodes) {
  if (nodes.empty()) {
    nodes = impl_.processes;
    nodes.resize(impl_.nodes);
  }
  if (nodes.size() < 2)
    return refuse("`peers_meet_again` needs at least two nodes; add them before you call it");
  eventually(
      "all peers meet again", within, [this, nodes] { return !first_unmet(*this, nodes); },
      [this, nodes] {
        const auto unmet = first_unmet(*this, nodes);
        return unmet ? unmet_text(world(), unmet->first, unmet->second) : std::string();
      });
}

}  // namespace piccolo::sim
