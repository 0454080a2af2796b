// Random choices of a seed before the run, and limits for scenarios of a cluster.

#include <map>
#include <set>

#include "cluster.hpp"
#include "piccolo/sim/detail/link_time.hpp"
#include "property.hpp"
#include "shape.hpp"

namespace piccolo::test {
namespace {

using sim::Scenario;
using std::chrono::milliseconds;
using std::chrono::seconds;

std::string refusal(const LinkOptions& link) {
  const sim::WorldDescription world = sim::cluster_world();
  Scenario scenario(world);
  scenario.link = link;
  return complaint_about(world, scenario).value_or("");
}

LinkOptions slow(Duration latency) {
  return LatencyModel{LatencyModel::Shape::constant, latency, Duration(0)};
}

}  // namespace

TEST_CASE("a run is the same if the size drawn by its seed is given explicitly") {
  const sim::WorldDescription world = sim::cluster_world();
  std::map<std::int64_t, int> nodes;
  std::map<Duration, int> durations;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    const Scenario settled = sim::settled(world, Scenario(world), seed);
    const std::int64_t count = settled.parameters.count("nodes");
    ++nodes[count];
    ++durations[*settled.duration];
    if (seed > 8) continue;
    Scenario given(world);
    REQUIRE(given.parameters.set("nodes", std::to_string(count)).has_value());
    given.duration = settled.duration;
    const std::uint64_t hash = sim::run_world(world, Scenario(world), seed).trace_hash;
    CHECK(sim::run_world(world, given, seed).trace_hash == hash);
    CHECK(sim::run_world(world, settled, seed).trace_hash == hash);
  }
  CHECK(nodes.size() >= 4);
  CHECK(durations.size() == 2);
  CHECK(durations[world.duration] > 0);
}

TEST_CASE("if a scenario names hosts or times, the size does not depend on the seed") {
  const sim::WorldDescription world = sim::cluster_world();
  Scenario listed(world);
  listed.listed.emplace().push_back({"--fault 1", "20s crash n5, back in 2s"});
  Scenario late(world);
  late.profile.of(FaultKind::crash).from = seconds(20);
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    for (const Scenario* const scenario : {&listed, &late}) {
      const Scenario settled = sim::settled(world, *scenario, seed);
      CHECK(settled.parameters.count("nodes") == 5);
      CHECK(settled.duration == world.duration);
    }
  }
}

TEST_CASE("the seed draws every setting of the nodes") {
  std::map<std::string, std::set<std::int64_t>> values;
  const std::vector<LinkOptions> links(1);
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const NodeConfig node = sim::draw_shape(3, false, links, Random(seed)).node;
    values["connections_max"].insert(node.limits.connections_max);
    values["message_bytes"].insert(node.limits.message_bytes);
    values["messages"].insert(node.limits.messages);
    values["buffer_bytes"].insert(node.limits.buffer_bytes);
    values["hold"].insert(node.timing.hold.count());
    values["retry"].insert(node.timing.retry.count());
    values["retry_max"].insert(node.timing.retry_max.count());
    values["retry_jitter_percent"].insert(node.timing.retry_jitter_percent);
    values["connect_timeout"].insert(node.timing.connect_timeout.count());
    values["reply_timeout"].insert(node.timing.reply_timeout.count());
    values["idle_timeout"].insert(node.timing.idle_timeout.count());
  }
  CHECK(values.size() == 11);
  for (const auto& [name, drawn] : values) {
    INFO(name);
    CHECK(drawn.size() >= 2);
  }
}

TEST_CASE("links can deliver the drawn messages within the drawn time-outs") {
  std::set<std::uint32_t> over_slow_links;
  const std::vector<LinkOptions> links{slow(milliseconds(1200))};
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const NodeConfig node = sim::draw_shape(3, false, links, Random(seed)).node;
    over_slow_links.insert(node.limits.message_bytes);
    CHECK(node.timing.connect_timeout == seconds(5));
  }
  CHECK(over_slow_links == std::set<std::uint32_t>{4, 64, 1500});
}

TEST_CASE("a link on which every attempt times out is refused with the reason") {
  CHECK(refusal(slow(milliseconds(2400))).empty());
  CHECK(refusal(slow(seconds(3))) ==
        "link: a round trip takes 6s, but nodes give up after 5s; use a lower latency, or more "
        "bandwidth");
  LinkOptions thin;
  thin.bandwidth_bytes_per_second = 10;
  CHECK_THAT(refusal(thin), contains_text("more bandwidth"));
}

}  // namespace piccolo::test
