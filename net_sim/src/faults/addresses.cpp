// Addresses at which a host cannot be reached: dead ones of its name, and its earlier ones.
// resolver.cpp applies this to lookups, and arrival.cpp to packets.

#include <algorithm>

#include "process_instance.hpp"

namespace piccolo {

namespace {

void boot_at_new_address(WorldImpl& world, Host& host) {
  world.move_to_next_network(host);
  world.fault_ends(FaultKind::new_address, host.id, Host::network_in(host.v4));
  host.has_dead_ends = true;
  world.boot(host);
}

InjectedFault move_orderly(WorldImpl& world, Host& host) {
  for (Process& process : host.processes) {
    if (!process.alive) continue;
    world.observe([&](Observer& observer) { observer.process_asked_to_stop(process.id); });
    process.alive->ask_to_stop();
  }
  world.took_effect(FaultKind::new_address, {host.id});
  return world.handle([&world, &host] {
    if (!host.up)
      return world.fault_ends(FaultKind::new_address, host.id, Host::network_in(host.v4));
    for (Process& process : host.processes) {
      if (process.alive) world.end(process, true);
    }
    world.switch_off(host, FaultKind::new_address);
    boot_at_new_address(world, host);
  });
}

}  // namespace

InjectedFault DeadAddress::apply(WorldImpl& world) const {
  constexpr std::uint32_t networks = 256 - Host::first_dead_network;
  Host& target = world.host(host);
  const auto number =
      static_cast<std::uint8_t>(Host::first_dead_network + target.dead_networks_added++ % networks);
  target.dead_networks.push_back({number, refuses});
  return world.lasting_fault(kind, host, number, [&dead = target.dead_networks, number] {
    dead.erase(std::ranges::find(dead, number, &DeadNetwork::number));
  });
}

void WorldImpl::move_to_next_network(Host& host) {
  do {
    const auto network = static_cast<std::uint8_t>(++host.moves % Host::first_dead_network);
    host.v4 = Host::v4_of(host.id, network);
    host.v6 = Host::v6_of(host.id, network);
  } while (fixed_addresses.contains(host.v4));
}

InjectedFault NewAddress::apply(WorldImpl& world) const {
  Host& target = world.host(host);
  if (!target.up || world.fixed_addresses.contains(target.v4)) return {};
  world.fault_begins(kind, host);
  if (is_orderly) return move_orderly(world, target);
  world.switch_off(target, kind);
  return world.handle([&world, &target, boots = target.boots] {
    if (target.boots == boots) boot_at_new_address(world, target);
  });
}

}  // namespace piccolo
