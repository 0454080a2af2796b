// The simulation test. The library runs the timers, the watches and the leader task under faults.

#include "piccolo/replication/world.hpp"

#include "notify.hpp"
#include "registry.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

replication::Request<Registry> workload(Draws& draws, const Registry& latest) {
  const std::string service(1, static_cast<char>('a' + draws.below(4)));
  if (latest.subscriber.empty()) return Subscribe{"subscriber:8000"};
  if (draws.chance(1, 4)) return ChangesAfter{latest.revision + draws.below(2)};
  if (draws.chance(1, 4)) return Lookup{service};
  return Register{service, draws.chance(1, 2) ? "x" : "y",
                  draws.between(Duration(50ms), Duration(1s))};
}

std::string complaint(const Registry& registry, const replication::Context& context) {
  if (registry.deadlines.size() != registry.entries.size()) return "a deadline has no entry";
  for (const auto& [service, entry] : registry.entries) {
    if (entry.deadline <= context.elapsed) return "the lease of " + service + " has ended";
  }
  return "";
}

Task<void> subscribe(Env& env, Subscriber& subscriber) {
  rpc::Server server(env);
  server.on<Notification>(
      [&subscriber](const Notification& message) { return subscriber.accept(message); });
  co_await server.run(Endpoint(Address(), 8000), 100ms);
}

void add_subscriber(sim::Simulation& sim, replication::SimulatedGroup<Registry> group) {
  auto& subscriber = sim.keep<Subscriber>();
  sim.add_client("subscriber", [&subscriber](Env& env) { return subscribe(env, subscriber); });
  group.eventually("the subscriber has every change", [group, &subscriber] {
    const Registry& registry = group.state();
    return registry.subscriber.empty() ||
           (registry.entries.empty() && std::ranges::equal(subscriber.received, registry.changes));
  });
}

}  // namespace

int main(int argc, char** argv) {
  const replication::Extras<Registry> extras{.leader_task = &notify, .build = &add_subscriber};
  return sim::run(argc, argv, replication::world<Registry>(&workload, &complaint, extras));
}
