// The simulation test. The library runs the timers, the watches and the leader task under faults.

#define LEASES_SMALL_LIMITS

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
  if (draws.chance(1, 8)) return ListFrom{service};
  // These entries outlast the run, so a subscriber that skips their changes never gets them.
  if (draws.chance(1, 8)) return Register{service + "-long", "x", 1h};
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

// It starts late, so that a backlog builds up. Its limit for messages is as small as the batches.
Task<void> subscribe(Env& env, Subscriber& subscriber) {
  const Result<void> slept = co_await env.clock.sleep_for(env.random.between(0s, 6s));
  if (!slept) co_return;
  rpc::Options options;
  options.message_bytes_max = batch_bytes;
  rpc::Server server(env, nullptr, options);
  server.on<Notification>(
      [&subscriber](const Notification& message) { return subscriber.accept(message); });
  server.on<Listing>([&subscriber](const Listing& message) { return subscriber.accept(message); });
  co_await server.run(Endpoint(Address(), 8000), 100ms);
}

bool is_copy_of(const Registry& registry, const Mirror& mirror) {
  std::map<std::string, std::string> addresses;
  for (const auto& [service, entry] : registry.entries) addresses[service] = entry.address;
  return mirror.revision == registry.revision && mirror.addresses == addresses;
}

void add_subscriber(sim::Simulation& sim, replication::SimulatedGroup<Registry> group) {
  auto& subscriber = sim.keep<Subscriber>();
  sim.add_client("subscriber", [&subscriber](Env& env) { return subscribe(env, subscriber); });
  group.eventually("the subscriber has a copy of the registry", [group, &subscriber] {
    return group.state().subscriber.empty() || is_copy_of(group.state(), subscriber.mirror);
  });

  auto& listings = sim.keep<int>(0);
  subscriber.mirror.on_change = [](const Change&) {};
  subscriber.on_missed = [&listings] { ++listings; };
  sim.sometimes("the subscriber needs a listing", [&listings] { return listings > 0; });
}

}  // namespace

int main(int argc, char** argv) {
  const replication::Extras<Registry> extras{.leader_task = &notify, .build = &add_subscriber};
  return sim::run(argc, argv, replication::world<Registry>(&workload, &complaint, extras));
}
