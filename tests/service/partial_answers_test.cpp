// DNS answers that lack the IPv4 or the IPv6 addresses must not lead to two streams to one peer,
// nor keep a node from its other peers. Each case runs with the echo node and with both peer sets.

#include <algorithm>
#include <map>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/node.hpp"
#include "piccolo/rpc/peer_set.hpp"
#include "piccolo/rpc/rpc.hpp"
#include "support.hpp"

namespace piccolo::service_test::partial_answers {

using What = NameTrouble::What;
using Node = Task<void> (*)(Env&, PeerOptions);

Task<void> echo_node(Env& env, PeerOptions options) {
  NodeConfig config;
  config.discovery = options.discovery;
  config.groups = options.groups;
  config.timing = options.timing;
  co_await run_node(env, config);
}

Task<void> hold_outgoing(const HostPort& /*peer*/, Stream& stream) { co_await stream.read_line(); }

// It never accepts, so a stream that the peer closes stays open there for its whole grace period.
Task<void> plain_node(Env& env, PeerOptions options) {
  PeerSet peers(env, std::move(options));
  const Result<Listener> listener = co_await peers.listen();
  co_await peers.run(&hold_outgoing);
}

Task<void> rpc_node(Env& env, PeerOptions options) {
  rpc::PeerSet peers(env, std::move(options));
  Result<Listener> listener = co_await peers.listen();
  rpc::Server server(env);
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(listener.value()), 100ms));
  scope.spawn(peers.run());
  co_await scope.join();
}

// The node n1 connects to its `hosts` and `groups`, and n2 and n3 only listen, on both families.
// The group `all` has n2 as its only member.
class Cluster final : public Observer {
 public:
  Cluster(Node node, std::vector<HostPort> hosts, std::vector<HostPort> groups = {},
          Duration hold = TimingConfig().hold) {
    PeerOptions listening(7000, {});
    listening.timing.hold = hold;
    listening.timing.idle_timeout += hold;
    listening.discovery.bind_host = "::";
    PeerOptions calling = listening;
    calling.discovery.hosts = std::move(hosts);
    calling.groups = std::move(groups);
    world.add_observer(*this);
    for (const std::string name : {"n1", "n2", "n3"}) {
      const PeerOptions options = name == "n1" ? calling : listening;
      world.add_process(world.add_host(name), name, [=](Env& env) { return node(env, options); });
    }
    world.add_name("all", {1});
    world.start(1);
    world.start(2);
  }

  // Affects either the name n2, or the group.
  void trouble(What what, Duration time, bool is_of_groups = false) {
    NameTrouble fault{1, what};
    fault.is_of_groups = is_of_groups;
    world.inject(fault).heal_at(world.now() + time);
  }
  void run_for(Duration time) {
    if (!world.running(0)) world.start(0);
    CHECK(world.run_until(world.now() + time));
  }

  // The streams from n1 to one host.
  struct Streams {
    int open = 0;
    int most = 0;  // that were open at the same time
    int total = 0;
  };
  Streams& to(HostId host) { return streams_[host]; }

 private:
  Streams& of(const StreamEnd& end) {
    const Address address = end.remote.address.canonical();
    return to(address == world.host_address(1, address.family()) ? 1 : 2);
  }
  void connected(const StreamEnd& end) override {
    Streams& streams = of(end);
    streams.most = std::max(streams.most, ++streams.open);
    ++streams.total;
  }
  void closed(const StreamEnd& end) override {
    if (end.role == Role::client) --of(end).open;
  }

  std::map<HostId, Streams> streams_;

 public:
  World world{1, WorldOptions()};  // last, because it reports closed streams when it is destroyed
};

// Calls `check(node, trouble)` for each kind of node, and each family that can be missing.
template <class Check>
void for_all(Check check) {
  const std::map<std::string, Node> nodes{
      {"echo", &echo_node}, {"plain", &plain_node}, {"rpc", &rpc_node}};
  for (const auto& [name, node] : nodes) {
    for (const bool lacks_v4 : {true, false}) {
      INFO(fmt::format("{} node, no IPv{}", name, lacks_v4 ? 4 : 6));
      check(node, lacks_v4 ? What::no_ipv4 : What::no_ipv6);
    }
  }
}

// The address of a host in the family that the trouble leaves out.
HostPort missing_address(What what, int number) {
  return {fmt::format("{}{}", what == What::no_ipv4 ? "10.0.0." : "fd00::", number), 7000};
}

TEST_CASE("a name whose first answers are partial does not duplicate an address") {
  for_all([](Node node, What what) {
    Cluster cluster(node, {{"n2", 7000}, missing_address(what, 2)});
    cluster.trouble(what, 50s);
    cluster.run_for(90s);
    CHECK(cluster.to(1).most == 1);
  });
}

TEST_CASE(
    "an address waits for a name with a partial answer, even while that is still connecting") {
  for_all([](Node node, What what) {
    Cluster cluster(node, {{"n2", 7000}, missing_address(what, 2)});
    cluster.trouble(what, 50s);
    // The address is refused at once, and tries again while the name's SYN is being repeated.
    InjectedFault refusal = cluster.world.inject(Refuse{1});
    cluster.run_for(WorldOptions().resolve_latency - 1us);
    refusal.heal();
    cluster.world.inject(Partition{0, 1}).heal_at(TimePoint(2500ms));
    cluster.run_for(90s);
    CHECK(cluster.to(1).most == 1);
  });
}

TEST_CASE("a name keeps the addresses that later answers leave out") {
  for_all([](Node node, What what) {
    Cluster cluster(node, {{"n2", 7000}, missing_address(what, 2)});
    // The address is refused, so the name joins first.
    InjectedFault refusal = cluster.world.inject(Refuse{1});
    cluster.run_for(WorldOptions().resolve_latency - 1us);
    refusal.heal();
    cluster.run_for(3s);
    cluster.trouble(what, 4min);
    cluster.run_for(5min);
    CHECK(cluster.to(1).most == 1);
  });
}

TEST_CASE("a name with a complete answer in the past does not wait for other machines") {
  for_all([](Node node, What what) {
    Cluster cluster(node, {{"n2", 7000}, missing_address(what, 3)});
    cluster.run_for(3s);
    cluster.trouble(what, 1h);
    cluster.world.restart(1);
    cluster.run_for(40s);
    CHECK(cluster.to(1).total > 1);
  });
}

TEST_CASE("a name whose answers stay partial is connected next to other machines after a minute") {
  for_all([](Node node, What what) {
    Cluster cluster(node, {{"n2", 7000}, missing_address(what, 3)});
    cluster.trouble(what, 1h);
    cluster.run_for(80s);
    CHECK(cluster.to(1).total > 0);
    CHECK(cluster.to(2).total > 0);
  });
}

TEST_CASE("a name that has only one family is connected at once if no entry has only the other") {
  for_all([](Node node, What what) {
    Cluster cluster(node, {{"n2", 7000}, {"n3", 7000}});
    cluster.trouble(what, 1h);
    cluster.run_for(1s);
    CHECK(cluster.to(1).open == 1);
    CHECK(cluster.to(2).open == 1);
  });
}

TEST_CASE(
    "a long connection of a name only holds up other machines while its answers are partial") {
  for_all([](Node node, What what) {
    for (const Duration lasts : {Duration(10s), Duration(1h)}) {
      Cluster cluster(node, {{"n2", 7000}, missing_address(what, 2), missing_address(what, 3)}, {},
                      10min);
      cluster.trouble(what, lasts);
      // The addresses are refused, so the name connects first.
      InjectedFault refusal = cluster.world.inject(Refuse{1});
      cluster.world.inject(Refuse{2}).heal_at(TimePoint(5s));
      cluster.run_for(WorldOptions().resolve_latency - 1us);
      refusal.heal();
      cluster.run_for(std::min(lasts, Duration(1min)) + 5s);
      CHECK(cluster.to(2).open == 1);
      if (lasts == 1h) continue;
      cluster.run_for(3min);
      CHECK(cluster.to(1).most == 1);
    }
  });
}

TEST_CASE("a second stream ends when a complete answer reveals it") {
  for_all([](Node node, What what) {
    Cluster cluster(node, {{"n2", 7000}, missing_address(what, 2)});
    cluster.trouble(what, 2min);
    cluster.run_for(3min);
    cluster.to(1).most = cluster.to(1).open;
    cluster.run_for(1min);
    CHECK(cluster.to(1).most == 1);
  });
}

TEST_CASE("a group closes the streams of one family before it opens those of the other") {
  for (const Node node : {&echo_node, &plain_node, &rpc_node}) {
    Cluster cluster(node, {}, {{"all", 7000}});
    cluster.trouble(What::no_ipv4, 5s, true);
    cluster.run_for(30s);
    cluster.trouble(What::no_ipv4, 6min, true);
    cluster.run_for(7min);
    CHECK(cluster.to(1).total >= 4);
    CHECK(cluster.to(1).most == 1);
  }
}

TEST_CASE("a group whose first answers are partial does not duplicate a host") {
  for (const Node node : {&echo_node, &plain_node, &rpc_node}) {
    Cluster cluster(node, {{"10.0.0.2", 7000}}, {{"all", 7000}});
    cluster.trouble(What::no_ipv4, 50s, true);
    cluster.run_for(90s);
    CHECK(cluster.to(1).most == 1);
  }
}

TEST_CASE("a host whose first answers are partial does not duplicate the member of a group") {
  for (const Node node : {&echo_node, &plain_node, &rpc_node}) {
    Cluster cluster(node, {{"n2", 7000}}, {{"all", 7000}});
    cluster.trouble(What::no_ipv4, 50s);
    cluster.run_for(90s);
    CHECK(cluster.to(1).most == 1);
  }
}

}  // namespace piccolo::service_test::partial_answers
