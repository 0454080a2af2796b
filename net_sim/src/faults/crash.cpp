// A process is killed, and its kernel closes its sockets and files.

#include "process_instance.hpp"

namespace piccolo {

InjectedFault Crash::apply(WorldImpl& world) const {
  Process& target = world.process(process);
  if (!target.alive) return {};
  world.fault_begins(kind, process);
  for (const TcpEnd* const end : target.alive->ends) {
    if (end->state() != TcpEnd::State::dead) world.took_effect(kind, {target.host});
  }
  world.took_effect(kind, {target.host},
                    target.alive->listeners.size() + target.alive->datagram_sockets.size() +
                        target.alive->storage.open_files() +
                        static_cast<std::size_t>(target.alive->files_in_use.use_count()));
  world.end(target, true);
  return world.handle([&world, &target, starts = target.starts] {
    if (target.starts == starts) world.start(target);
  });
}

}  // namespace piccolo
