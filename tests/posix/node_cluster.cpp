// The worlds of `piccolo sim`, with the program that users run in the place of the simulated nodes:
// `piccolo node`, with Boost.Asio and system calls. All invariants are the same.
//
//   node_cluster sim --world one-thread --seeds 1..1000
//   node_cluster sim --world store --seeds 1..1000

#include <fmt/format.h>

#include <string>

#include "node_process.hpp"
#include "piccolo/node/world/cluster.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/simulation.hpp"
#include "store_processes.hpp"

using namespace piccolo;

namespace {

// The node and its supervisor.
Task<void> run_node(Env& env, NodeConfig config, const posix::Executable* node) {
  for (;;) {
    const test::NodeEnd end = co_await test::run_node_once(env, config, node);
    if (end.was_canceled) co_return;
  }
}

sim::WorldDescription world(const char* name, int threads) {
  const posix::Executable node =
      test::node_executable({"--log-level", "debug", "--threads", std::to_string(threads)});
  auto world = sim::cluster_world_of([node](const NodeConfig& config) -> Program {
    return [config, node](Env& env) { return run_node(env, config, &node); };
  });
  world.name = name;
  world.about = fmt::format("nodes with {} thread{}", threads, threads > 1 ? "s" : "");
  world.storage = true;
  world.faults = FaultSet::all();
  return world;
}

}  // namespace

int main(int argc, char** argv) {
  sim::Application program;
  program.name = "node_cluster";
  program.about = "Clusters of `piccolo node`, with Boost.Asio and system calls.";
  program.worlds = {world("one-thread", 1), world("three-threads", 3), test::store_processes()};
  // Other existing programs may be slow to stop, but ours must not. A member of the store waits
  // for the deadlines of its forwarded writes.
  for (sim::WorldDescription& each : program.worlds) {
    each.build = [build = each.build, is_store = each.name == "store"](sim::Simulation& sim) {
      sim.set_stop_patience(std::chrono::seconds(is_store ? 10 : 1));
      build(sim);
    };
  }
  return sim::run(argc, argv, program);
}
