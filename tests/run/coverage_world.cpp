// A world that is built with `--coverage`. coverage_test.py finds the lines by their comments.

#include <unistd.h>

#include "piccolo/posix/function_node.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/simulation.hpp"

namespace {

using namespace piccolo;

int serve() {
  return ::pause();  // FUNCTION
}

Task<void> idle() { co_return; }

Task<void> start_coroutine(Env& /*env*/) {
  return idle();  // COROUTINE
}

void build(sim::Simulation& simulation) {
  simulation.add_node(simulation.add_host("a"), "a", posix::function_node(&serve));
  simulation.add_client("b", &start_coroutine);
  // This gives the campaign a control run, which must not count.
  simulation.eventually("anything", std::chrono::seconds(1), [] { return true; });
}

}  // namespace

int main(int argc, char** argv) {
  sim::WorldDescription world;
  world.name = "covered";  // MAIN
  world.about = "a function and a coroutine";
  world.build = &build;
  return sim::run(argc, argv, world);
}
