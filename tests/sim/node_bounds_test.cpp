// The invariants of the node check both sides of each bound. A node with another configuration than
// the world has given it stands for each mistake.

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "catch.hpp"
#include "cluster_timing.hpp"
#include "piccolo/node/node.hpp"
#include "piccolo/node/world/cluster.hpp"
#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/run_world.hpp"
#include "stream_rules.hpp"

namespace piccolo::test {
namespace {

Task<void> run_until_canceled(Env& env, NodeConfig config) {
  const auto ended = co_await run_node(env, std::move(config));
  static_cast<void>(ended);
}

using ConfigChange = std::function<void(NodeConfig&)>;

// The invariants that the first failing seeds violate.
std::set<std::string> violated_by(const ConfigChange& mistake, std::uint64_t failures_max) {
  const auto world = sim::cluster_world_of([mistake](NodeConfig config) -> Program {
    mistake(config);
    return [config](Env& env) { return run_until_canceled(env, config); };
  });
  sim::Scenario scenario(world);
  scenario.faults = FaultSet::parse("partition,power-loss,refuse").value();
  sim::CampaignOptions options;
  options.seeds = {.first = 1, .last = 300};
  options.jobs = 1;
  options.failures_max = failures_max;
  std::set<std::string> invariants;
  for (const sim::FailureGroup& group : sim::run_campaign(world, scenario, options).groups) {
    if (group.quickest.violation) invariants.insert(group.quickest.violation->invariant);
  }
  return invariants;
}

// Whether one of the first 20 failing seeds violates the invariant. Usually the first one does.
bool violates(const ConfigChange& mistake, const std::string& invariant) {
  return violated_by(mistake, 1).contains(invariant) ||
         violated_by(mistake, 20).contains(invariant);
}

Task<void> stay_idle(Env& env) { co_await env.clock.sleep_for(std::chrono::hours(1)); }

// Reports a connect that times out, one that is closed at the end of its handshake, and a retry.
std::string violated_by_unused_stream(Duration handshake, Duration backoff) {
  using namespace std::chrono_literals;
  sim::WorldDescription world;
  world.name = "unused";
  world.build = [=](sim::Simulation& sim) {
    StreamEnd end;
    end.process = sim.add_node(sim.add_host("n"), "n", &stay_idle);
    const TimingConfig timing{.retry = 1s, .retry_max = 4s, .connect_timeout = 5s};
    Observer& rules = sim.keep<sim::StreamRules>(sim, timing, LimitsConfig());
    Observer& pace = sim.keep<sim::ClusterTiming>(sim, timing, true);
    for (Observer* const each : {&rules, &pace}) {
      for (const Duration at : {Duration(1s), Duration(7s), 7s + handshake + backoff})
        sim.world().at(TimePoint(at), [=] { each->connecting(end.process, end.remote); });
      sim.world().at(TimePoint(7s + handshake), [=] {
        each->connected(end);
        each->closed(end);
      });
    }
  };
  sim::Scenario scenario(world);
  scenario.faults = FaultSet();
  scenario.duration = 20s;
  const auto violation = sim::run_world(world, scenario, 1).violation;
  return violation ? violation->invariant : "";
}

}  // namespace

TEST_CASE("a node may give up a connect whose handshake ends at its timeout") {
  using namespace std::chrono_literals;
  CHECK(violated_by_unused_stream(5s, 2s).empty());
  CHECK(violated_by_unused_stream(5s, 6s) == "retry_pace");
  CHECK(violated_by_unused_stream(1s, 1s) == "early_close");
}

TEST_CASE("a node that keeps to its configuration passes") {
  CHECK(violated_by([](NodeConfig& /*config*/) {}, 1).empty());
}

TEST_CASE("each time of a node is checked from both sides") {
  using Time = Duration TimingConfig::*;
  const auto scaled = [](Time time, int percent) {
    return [=](NodeConfig& config) { (config.timing.*time *= percent) /= 100; };
  };
  for (const Time time :
       {&TimingConfig::hold, &TimingConfig::reply_timeout, &TimingConfig::idle_timeout}) {
    CHECK(violates(scaled(time, 70), "early_close"));
    CHECK(violates(scaled(time, 200), "idle_close"));
  }
  for (const Time time :
       {&TimingConfig::retry, &TimingConfig::retry_max, &TimingConfig::connect_timeout}) {
    CHECK(violates(scaled(time, 40), "retry_pace"));
    CHECK(violates(scaled(time, 200), "retry_pace"));
  }
}

TEST_CASE("each limit of a node is checked from both sides") {
  using Limit = std::uint32_t LimitsConfig::*;
  const auto changed = [](Limit limit, int by) {
    return [=](NodeConfig& config) {
      std::uint32_t& value = config.limits.*limit;
      if (value > 1) value = static_cast<std::uint32_t>(static_cast<int>(value) + by);
    };
  };
  CHECK(violates(changed(&LimitsConfig::messages, -1), "message_count"));
  CHECK(violates(changed(&LimitsConfig::messages, 1), "message_count"));
  CHECK(violates(changed(&LimitsConfig::connections_max, -1), "early_close"));
  CHECK(violates(changed(&LimitsConfig::connections_max, 1), "connection_limit"));
}

}  // namespace piccolo::test
