#include "health_facts.hpp"

#include <set>

namespace piccolo::programs {
namespace {

// Decoding takes time, so a run without a test suite records nothing.
std::set<ProcessId> suites_and_nodes(const RunProcesses& processes) {
  std::set<ProcessId> callers;
  for (const RunProcesses::Client& client : processes.clients) {
    if (client.must_succeed && is_test_suite(*client.keys)) callers.insert(client.run);
  }
  if (callers.empty()) return callers;
  for (const RunProcesses::Node& node : processes.nodes) callers.insert(node.run);
  return callers;
}

}  // namespace

HealthFacts::HealthFacts(sim::Simulation& simulation, const RunProcesses& all,
                         const ProgramStates& known)
    : processes(all),
      states(known),
      faults(simulation.facts().faults),
      traffic(simulation.world()),
      connections(simulation.world()),
      requests(simulation.world()),
      exchanges(simulation.world(), connections, suites_and_nodes(all)),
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
