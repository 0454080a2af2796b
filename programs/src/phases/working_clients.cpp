#include "working_clients.hpp"

#include <fmt/format.h>

namespace piccolo::programs {

WorkingClients::WorkingClients(sim::Simulation& simulation, const RunProcesses& processes,
                               const ProgramStates& states)
    : simulation_(simulation), states_(states) {
  World& world = simulation.world();
  world.add_observer(*this);
  for (const RunProcesses::Client& each : processes.clients) {
    if (each.must_succeed) continue;
    const Client& client = clients_[each.run];
    simulation.require_in_some_run(
        fmt::format("the client {} only failed; correct its command, or let `ready` wait for what "
                    "it needs",
                    world.process_name(each.run)),
        [&simulation, &client] {
          return client.has_worked || (simulation.healed() && !client.has_failed);
        });
  }
}

// A call that fails is announced, too.
void WorkingClients::program_printed(ProcessId process, std::string_view line) {
  const auto found = clients_.find(process);
  if (found == clients_.end() || !line.starts_with('@')) return;
  if (!line.starts_with("@call") && !line.starts_with("@failed")) found->second.has_worked = true;
}

// One that works until a fault hits it never exits with 0.
void WorkingClients::program_exited(ProcessId process, int code) {
  constexpr Duration long_run = std::chrono::seconds(10);
  const auto found = clients_.find(process);
  if (found == clients_.end() || simulation_.healed()) return;
  const auto& exit = states_.of(process).last_exit;
  if (code == 0 || (exit && exit->uptime > long_run)) found->second.has_worked = true;
  if (code != 0) found->second.has_failed = true;
}

}  // namespace piccolo::programs
