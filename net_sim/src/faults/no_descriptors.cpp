// A process has no file descriptors left. Its open sockets continue to work.

#include "process_instance.hpp"

namespace piccolo {

InjectedFault NoDescriptors::apply(WorldImpl& world) const {
  Process& target = world.process(process);
  if (!target.alive || target.alive->no_descriptors) return {};
  target.alive->no_descriptors = true;
  return world.lasting_fault(target, kind,
                             [](ProcessInstance& alive) { alive.no_descriptors = false; });
}

bool ProcessInstance::lacks_descriptor() noexcept {
  if (no_descriptors) world.took_effect(FaultKind::no_descriptors, {host.id});
  return no_descriptors;
}

}  // namespace piccolo
