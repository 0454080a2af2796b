// A world that refuses a list of faults. A campaign with random faults must not give it one.
#include <piccolo/sim/run.hpp>
#include <piccolo/sim/scenario.hpp>
#include <piccolo/sim/simulation.hpp>

piccolo::Task<void> idle(piccolo::Env& env) { co_await env.clock.sleep_for(std::chrono::hours(1)); }

void build(piccolo::sim::Simulation& sim) {
  if (sim.scenario().listed) sim.refuse("the hosts of this world vary, so it takes no list");
  const auto node = sim.add_node(sim.add_host("node"), "node", &idle);
  sim.eventually("runs", std::chrono::minutes(1),
                 [&sim, node] { return sim.world().running(node); });
}

int main(int argc, char** argv) { return piccolo::sim::run(argc, argv, &build); }
