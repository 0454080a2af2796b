// A world that interprets the programs of its scenario itself. It links only piccolo::sim.

#include <piccolo/sim.hpp>
#include <piccolo/sim/programs.hpp>
#include <piccolo/sim/scenario.hpp>
#include <string>

using namespace piccolo;
using namespace piccolo::sim;

namespace {

Task<void> idle(Env& env) { co_await env.clock.sleep_for(std::chrono::hours(1)); }

// Fails with a message that lists the programs.
void build(Simulation& simulation) {
  Programs programs = simulation.scenario().programs;
  std::string text;
  for (const ProgramSection& node : programs.nodes) {
    for (const std::string& host : programs.hosts_of(node)) {
      simulation.add_node(simulation.add_host(host), host, &idle);
    }
  }
  for (const ProgramSection* section : programs.sections()) {
    if (section->run)
      text += "[" + section->numbered_names().back() + ": " + section->run.text + "]";
  }
  simulation.at_end("programs", [text] { return text; });
}

}  // namespace

int main(int argc, char** argv) {
  WorldDescription world;
  world.name = "own";
  world.build = build;
  world.duration = std::chrono::seconds(1);
  world.runs_programs = true;
  return run(argc, argv, world);
}
