// Another program listens on a port. It accepts no connections: connects are refused.

#include "piccolo/core/assert.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

void restart_all(WorldImpl& world, HostId host) {
  for (Process& process : world.host(host).processes) {
    if (!process.alive) continue;
    world.end(process, true);
    world.start(process);
  }
}

}  // namespace

InjectedFault PortTaken::apply(WorldImpl& world) const {
  PICCOLO_ASSERT(port != 0, "port 0 cannot be taken: it stands for any port");
  auto& taken = world.host(host).taken_ports;
  ++taken[port];
  InjectedFault fault = world.lasting_fault(kind, host, port, [&world, &taken, self = *this] {
    const auto found = taken.find(self.port);
    if (--found->second == 0) taken.erase(found);
    if (self.restart) restart_all(world, self.host);
  });
  if (restart) restart_all(world, host);
  return fault;
}

}  // namespace piccolo
