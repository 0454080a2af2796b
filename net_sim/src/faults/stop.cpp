// What an operator does to a running node: a clean restart, or a command beside it.

#include "process_instance.hpp"

namespace piccolo {

InjectedFault detail::Stop::apply(WorldImpl& world) const {
  Process& target = world.process(process);
  if (!target.alive) return {};
  InjectedFault fault = world.lasting_fault(kind, process, 0, [] {});
  world.took_effect(kind, {target.host});
  world.observe([this](Observer& observer) { observer.process_asked_to_stop(process); });
  target.alive->ask_to_stop();
  return fault;
}

void detail::Action::apply(WorldImpl& world) const {
  Process& command = world.process(helper);
  if (!world.process(node).alive || command.alive) return;
  world.fault_begins(kind, node, helper);
  world.took_effect(kind, {command.host});
  world.start(command);
}

}  // namespace piccolo
