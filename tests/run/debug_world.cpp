// A world in C++ for debug_test.py, which finds lines of this file by their comments. With
// PICCOLO_SERVER, it also has an existing program.

#include <cstdint>
#include <string>

#include "piccolo/core/scope.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/simulation.hpp"

#ifdef PICCOLO_SERVER
#include "piccolo/posix/executable.hpp"
#endif

namespace {

using namespace piccolo;
using namespace std::chrono_literals;

int* volatile nowhere = nullptr;

Task<void> count(Env& env, sim::Simulation* simulation, std::int64_t step) {
  std::int64_t sum = 0;
  for (;;) {
    const auto slept = co_await env.clock.sleep_for(1s);  // sleeps
    if (!slept) co_return;
    sum += step;                                                        // counts
    if (sum == 35) simulation->violated("small", std::to_string(sum));  // fails
    if (sum == 39) *nowhere = 1;                                        // crashes
  }
}

struct Shard {
  Task<void> run(Env& env, sim::Simulation* simulation, std::int64_t step) const {
    const int local = epoch + 1;
    co_await count(env, simulation, step + local - epoch - 1);
  }
  int epoch = 4242;
};

Task<void> idle(Env& env) { [[maybe_unused]] const auto slept = co_await env.clock.sleep_for(1h); }

Task<void> crowd(Env& env) {
  Scope scope(env.executor);
  for (int tasks = 0; tasks < 3; ++tasks) scope.spawn(idle(env));
  co_await scope.join();
}

void build(sim::Simulation& simulation) {
  const std::int64_t step = simulation.parameters().count("step-size");
  simulation.add_node(
      simulation.add_host("n1"), "n1",
      [&simulation, step, shard = Shard()](Env& env) { return shard.run(env, &simulation, step); });
  simulation.add_node(simulation.add_host("n2"), "n2", &crowd);
#ifdef PICCOLO_SERVER
  simulation.add_node(simulation.add_host("a"), "a", posix::executable(PICCOLO_SERVER, {"left"}));
#endif
}

}  // namespace

int main(int argc, char** argv) {
  sim::WorldDescription world;
  world.name = "counting";
  world.about = "a node that counts";
  world.parameters = {
      sim::Parameter::count("step-size", "What the node adds each second", 1, 1, 20)};
  world.build = &build;
  return sim::run(argc, argv, world);
}
