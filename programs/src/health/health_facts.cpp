#include "health_facts.hpp"

namespace piccolo::programs {

HealthFacts::HealthFacts(sim::Simulation& simulation, const RunProcesses& all,
                         const ProgramStates& known)
    : processes(all),
      states(known),
      traffic(simulation.world()),
      connections(simulation.world()),
      requests(simulation.world()),
      excuses(simulation, all, connections),
      attempts(simulation, excuses, requests) {
  for (const RunProcesses::Node& node : processes.nodes) {
    if (!node.ready) continue;
    attempts.set_command(*node.ready, node.section->name + "-ready");
    requests.watch(*node.ready);
  }
  for (const RunProcesses::Client& client : processes.clients) {
    if (!client.ends_by_itself) attempts.set_command(client.run, client.section);
    if (client.must_succeed || client.ends_by_itself) requests.watch(client.run);
  }
  if (!processes.final) return;
  attempts.set_command(*processes.final, simulation.world().process_name(*processes.final));
  requests.watch(*processes.final);
}

}  // namespace piccolo::programs
