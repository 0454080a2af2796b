#include <fmt/format.h>

#include <string>
#include <utility>

#include "locks/lock_service.hpp"
#include "locks/worker.hpp"
#include "rpc.hpp"
#include "twins.hpp"
#include "zoo.hpp"

namespace piccolo::zoo {
namespace {

using sim::Parameter;
using sim::Simulation;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint16_t lock_port = 7000;
constexpr std::int64_t renewals_many = 1000;
constexpr std::int64_t drift_most =
    100'000;  // ppm: the maximum drift by faults, which workers allow for

void add_workers(Simulation& sim, WorkerConfig config) {
  const auto workers = static_cast<std::uint64_t>(sim.parameters().count("workers"));
  config.renewals_max = sim.parameters().count("renewals");
  config.work_most = sim.parameters().time("work");
  for (std::uint64_t number = 1; number <= workers; ++number) {
    config.self = number;
    const std::string name = fmt::format("w{}", number);
    sim.add_node(sim.add_host(name), name, [config](Env& env) { return lock_worker(env, config); });
  }
}

// Clocks of different hosts always differ, not only during faults.
void drift_clocks(Simulation& sim) {
  const auto most = static_cast<std::uint64_t>(sim.parameters().count("drift"));
  if (most == 0) return;
  Draws draws = sim.random().stream("drift");
  for (HostId host = 0; host < sim.world().host_count(); ++host) {
    const auto ppm = static_cast<std::int32_t>(draws.below(2 * most + 1));
    sim.world().inject(ClockDrift{host, ppm - static_cast<std::int32_t>(most)}).detach();
  }
}

// No core, because there is only one lock service and one store.
void build(Simulation& sim, LockMistake mistake) {
  auto* const ledger = &sim.keep<LockLedger>(sim);
  const HostId locks = sim.add_host("locks");
  const HostId store = sim.add_host("store");
  const Endpoint locks_at(sim.world().host_address(locks), lock_port);
  const Endpoint store_at(sim.world().host_address(store), lock_port);
  const LockConfig lock_config{locks_at, sim.parameters().time("lease"), &sim.keep<LockDisk>(),
                               ledger, mistake};
  const StoreConfig store_config{store_at, &sim.keep<StoreDisk>(), ledger, mistake};
  sim.add_node(locks, "locks", [lock_config](Env& env) { return lock_service(env, lock_config); });
  sim.add_node(store, "store",
               [store_config](Env& env) { return guarded_store(env, store_config); });
  add_workers(sim, WorkerConfig{locks_at, store_at, 0, 0, Duration(0), ledger, mistake});
  drift_clocks(sim);
  ledger->declare();
  describe_calls(sim, {"acquire w{}", "renew w{} token {}", "release w{} token {}",
                       "grant token {}", "refusal", "write w{} token {}", "stored"});
  sim.sometimes("a lease runs out");
  sim.sometimes("a late write is turned away");
}

struct Terms {
  Duration lease = milliseconds(1500);
  std::int64_t renewals = renewals_many;
  Duration work = seconds(4);
  std::int64_t drift = 0;
};

sim::WorldDescription lock_world(std::string name, std::string about, const Terms& terms) {
  sim::WorldDescription world;
  world.name = std::move(name);
  world.about = std::move(about);
  world.parameters = {
      Parameter::count("workers", "Workers that share the lock", 3, 1, 16),
      Parameter::time("lease", "Duration of a lease", terms.lease, milliseconds(100), seconds(60)),
      Parameter::count("renewals", "Maximum number of renewals of a lease", terms.renewals, 0,
                       renewals_many),
      Parameter::time("work", "Longest time for which a worker needs the lock", terms.work,
                      milliseconds(1), seconds(10)),
      Parameter::count("drift", "Largest clock error, in ppm", terms.drift, 0, drift_most)};
  world.duration = seconds(20);
  world.faults = all_but("-names");  // no program looks up a name
  return world;
}

Specimen specimen(std::string name, std::string about, LockMistake mistake, std::string invariant,
                  const Terms& terms = {}) {
  Specimen result;
  result.broken = lock_world("locks." + name, std::move(about), terms);
  result.correct =
      lock_world("locks." + name + ".fixed",
                 "a lock with leases that end early for workers, and fenced writes", terms);
  result.broken.build = [mistake](Simulation& sim) { build(sim, mistake); };
  result.correct.build = [](Simulation& sim) { build(sim, LockMistake::none); };
  result.invariant = std::move(invariant);
  return result;
}

}  // namespace

std::vector<Specimen> lock_specimens() {
  std::vector<Specimen> all;
  // Without renewals, each long job reaches the end of its lease, where clocks matter.
  all.push_back(specimen(
      "wall-clock", "a lease ends at a wall-clock time, but the clocks of two machines differ",
      LockMistake::wall_clock, "one holder", Terms{milliseconds(1500), 0, seconds(6), 0}));
  all.push_back(specimen(
      "clock-drift", "a worker assumes that its clock runs as fast as the service's",
      LockMistake::no_margin, "one holder", Terms{seconds(4), 0, seconds(10), drift_most}));
  all.push_back(specimen("paused-holder",
                         "the store accepts writes under leases that expired long ago",
                         LockMistake::no_fencing, "no late write"));
  all.push_back(specimen("never-steps-down", "a worker continues although its renewals fail",
                         LockMistake::never_steps_down, "one holder"));
  all.push_back(specimen("leaked-grant", "a grant that never reaches its worker never expires",
                         LockMistake::unconfirmed_grants, "the lock moves on"));
  all.push_back(specimen("reused-token",
                         "a lock service starts its tokens from the beginning after a restart",
                         LockMistake::forgets_tokens, "tokens grow"));
  all.push_back(specimen("last-write", "a worker gives the lock back before its last write",
                         LockMistake::writes_late, "one holder"));
  all.push_back(specimen("favoured-holder", "the last holder gets the lock again before all others",
                         LockMistake::favours_holder, "the lock moves on"));
  return all;
}

}  // namespace piccolo::zoo
