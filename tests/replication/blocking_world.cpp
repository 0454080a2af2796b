// Three simulated members go through the faults. A function node then runs the checks of
// blocking_checks.hpp against them. If it fails and is repeated, it finds the counters of its first
// attempt, and so fails again.

#include "blocking_checks.hpp"
#include "piccolo/programs.hpp"

namespace {

using namespace piccolo;

Task<void> run_member(Env& env, std::string host) {
  replication::MemberOptions options;
  options.address = {std::move(host), 7001};
  options.client_port = 7000;
  options.members = {{"n1", 7001}, {"n2", 7001}, {"n3", 7001}};
  replication::Member<tally::WatchedTally> member(env, options);
  // A fault can take its port for a while.
  for (Result<void> slept; slept;) {
    const Result<void> ended = co_await member.run();
    if (ended) co_return;
    slept = co_await env.clock.sleep_for(std::chrono::milliseconds(100));
  }
}

void build(sim::Simulation& simulation) {
  for (const char* name : {"n1", "n2", "n3"}) {
    simulation.add_node(simulation.add_host(name), name,
                        [name](Env& env) { return run_member(env, name); });
  }
  programs::add_final(simulation,
                      {&tally::blocking::check_all, {"n1:7002", "n1:7000", "n2:7000", "n3:7000"}});
}

}  // namespace

int main(int argc, char** argv) {
  return sim::run(argc, argv, {"blocking", "a BlockingClient in a function node", {}, &build});
}
