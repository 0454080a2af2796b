// Sets of peers on several machines, with faults.

#include "piccolo/node/node.hpp"
#include "piccolo/node/parts.hpp"
#include "piccolo/rpc/peer_set.hpp"
#include "piccolo/rpc/rpc.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/run_world.hpp"
#include "rpc_pair.hpp"

namespace piccolo::service_test::peer_worlds {

Task<void> rpc_node(Env& env, PeerOptions options) {
  rpc::PeerSet peers(env, std::move(options));
  Result<Listener> listener = co_await peers.listen();
  if (!listener) co_return;
  rpc::Server server(env);
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(*listener), 100ms));
  scope.spawn(peers.run());
  co_await scope.join();
}

Task<void> hold_outgoing(const HostPort& /*peer*/, Stream& stream) { co_await stream.read_line(); }
Task<void> hold_incoming(Stream stream) { co_await stream.read_line(); }

Task<void> plain_node(Env& env, PeerOptions options) {
  PeerSet peers(env, std::move(options));
  Result<Listener> listener = co_await peers.listen();
  if (!listener) co_return;
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, std::move(*listener), &hold_incoming));
  scope.spawn(peers.run(&hold_outgoing));
  co_await scope.join();
}

std::string first_failure(Task<void> (*node)(Env&, PeerOptions), const PeerOptions& options) {
  const auto build = [&](sim::Simulation& sim) {
    for (const char* name : {"n1", "n2", "n3"})
      sim.add_node(sim.add_host(name), name, [&](Env& env) { return node(env, options); });
    sim.world().add_name("all", {0, 1, 2});
    sim.peers_meet_again(60s);
  };
  const sim::WorldDescription world{"peers", "", {}, build};
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const sim::RunResult run = sim::run_world(world, sim::Scenario(world), seed);
    if (run.violation) return fmt::format("seed {}: {}", seed, run.violation->detail);
  }
  return "none";
}

PeerOptions by_name() { return PeerOptions(7000, {{"n1", 7000}, {"n2", 7000}, {"n3", 7000}}); }

PeerOptions by_group() {
  PeerOptions options(7000, {});
  options.groups = {{"all", 7000}};
  return options;
}

TEST_CASE("all peers meet again after the faults") {
  for (const auto node : {&rpc_node, &plain_node}) {
    CHECK(first_failure(node, by_name()) == "none");
    CHECK(first_failure(node, by_group()) == "none");
  }
}

TEST_CASE("the check notices a missing peer and a dead connection") {
  CHECK(first_failure(&rpc_node, PeerOptions(7000, {{"n1", 7000}, {"n2", 7000}}))
            .contains("n3 has not joined a set of peers of n1"));
  PeerOptions never_probes = by_name();
  never_probes.timing.idle_timeout = 24h;
  CHECK(first_failure(&plain_node, never_probes).contains("has not joined"));
}

struct Lines final : Observer {
  void logged(ProcessId /*process*/, LogLevel /*level*/, std::string_view line) override {
    text.append(line).append("\n");
  }

  std::string text;
};

// The log of a minute of three hosts, which are the group `all`.
std::string log_of(const Program& program, const std::function<void(World&)>& meddle) {
  Lines lines;
  WorldOptions options;
  options.log_level = LogLevel::info;
  World world(1, options);
  world.add_observer(lines);
  for (const char* name : {"n1", "n2", "n3"})
    world.start(world.add_process(world.add_host(name), name, program));
  world.add_name("all", {0, 1, 2});
  meddle(world);
  CHECK(world.run_until(TimePoint(60s)));
  return lines.text;
}

TEST_CASE("a connection ends when its name moves, although it is healthy") {
  const auto node = [](Env& env) { return rpc_node(env, PeerOptions(7000, {{"n2", 7000}})); };
  const std::string log = log_of(node, [](World& world) {
    CHECK(world.run_until(TimePoint(5s)));
    const NameTrouble moved{.host = 1, .what = NameTrouble::What::moved, .moved_to = 2};
    world.inject(moved).detach();
    CHECK(world.run_until(TimePoint(20s)));
    CHECK((world.has_joined(0, 2) && !world.has_joined(0, 1)));
  });
  CHECK(log.contains("Lost peer [n2:7000]: its name has another address now"));
}

TEST_CASE("a group follows a member to its new address, and forgets the old one") {
  const auto node = [](Env& env) { return rpc_node(env, by_group()); };
  const std::string log = log_of(node, [](World& world) {
    CHECK(world.run_until(TimePoint(5s)));
    NewAddress move;
    move.host = 1;
    world.inject(move).heal();
    CHECK(!world.has_joined(0, 1));
    CHECK(world.run_until(TimePoint(20s)));
    CHECK((world.has_joined(0, 1) && world.has_joined(1, 0)));
  });
  CHECK(log.contains("Lost peer [10.0.0.2:7000]: it was removed"));
}

TEST_CASE("a connection that a gateway has forgotten does not count, and is replaced") {
  const auto node = [](Env& env) { return plain_node(env, by_name()); };
  log_of(node, [](World& world) {
    CHECK((world.run_until(TimePoint(5s)) && world.has_joined(0, 1)));
    world.inject(ForgetFlows{0, 1});
    CHECK(!world.has_joined(0, 1));
    CHECK((world.run_until(TimePoint(50s)) && world.has_joined(0, 1)));
    world.reload(0);
    CHECK(!world.has_joined(0, 1));  // although the signal has not arrived yet
  });
}

Task<void> ignore_stream(const HostPort& /*peer*/, Stream& /*stream*/) {
  Flag never;
  co_await never.wait();
}

Task<void> deaf_node(Env& env) {
  PeerSet peers(env, by_name());
  Result<Listener> listener = co_await peers.listen();
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, std::move(listener.value()), &hold_incoming));
  scope.spawn(peers.run(&ignore_stream));
  co_await scope.join();
}

TEST_CASE("a connection that has timed out does not count, although its session goes on") {
  log_of(&deaf_node, [](World& world) {
    CHECK((world.run_until(TimePoint(1s)) && world.has_joined(0, 1)));
    InjectedFault partition = world.inject(Partition{0, 1});
    CHECK(world.run_until(TimePoint(55s)));
    partition.heal();
    CHECK((world.has_joined(0, 2) && !world.has_joined(0, 1)));
  });
}

Task<void> keep_calling(Env& env, const HostPort& /*address*/, rpc::Peer& peer) {
  const Echo request;
  for (Result<void> slept; slept;) {
    const TimePoint began = env.clock.now();
    const Result<std::string> reply = co_await peer.call(request, 1s);
    if (outcome(reply) == "not_connected" && env.clock.now() - began < 1ms)
      env.log.info("A call has not waited");
    slept = co_await env.clock.sleep_for(1s);
  }
}

Task<void> calling_node(Env& env) {
  rpc::PeerSet peers(env, by_name());
  Result<Listener> listener = co_await peers.listen();
  rpc::Server server(env);
  server.on<Echo>([](const Echo& request) { return request.text; });
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(listener.value()), 100ms));
  scope.spawn(peers.run(std::bind_front(&keep_calling, std::ref(env))));
  co_await scope.join();
}

TEST_CASE("the calls of `each` wait while the peer's name leads to this node or another peer") {
  const std::string log = log_of(&calling_node, [](World& world) {
    CHECK(world.run_until(TimePoint(5s)));
    const NameTrouble moved{.host = 1, .what = NameTrouble::What::moved, .moved_to = 2};
    InjectedFault fault = world.inject(moved);
    CHECK(world.run_until(TimePoint(20s)));
    fault.heal();
    CHECK((world.run_until(TimePoint(40s)) && world.has_joined(0, 1) && world.has_joined(2, 1)));
  });
  CHECK(log.contains("[n2:7000]: it is connected under another name"));
  CHECK(!log.contains("A call has not waited"));
}

TEST_CASE("a peer with two names keeps the one under which it has joined") {
  const auto node = [](Env& env) {
    return rpc_node(env, PeerOptions(7000, {{"10.0.0.2", 7000}, {"n2", 7000}}));
  };
  const std::string log = log_of(node, [](World& world) {
    for (const Duration at : {10s, 21s, 32s}) {
      CHECK(world.run_until(TimePoint(at)));
      world.restart(1);
    }
  });
  CHECK(log.contains("Connected to peer [10.0.0.2:") != log.contains("Connected to peer [n2:"));
}

TEST_CASE("a second node of a machine only climbs to a port that is listed for it") {
  PeerOptions options(7000, {{"n1", 7001}});
  options.climbs_to_free_port = true;
  const auto node = [options](Env& env) { return rpc_node(env, options); };
  log_of(node, [&](World& world) {
    CHECK(world.run_until(TimePoint(1s)));
    for (const HostId host : {0U, 1U})
      world.start(world.add_process(host, fmt::format("second{}", host), node));
    CHECK(world.run_until(TimePoint(5s)));
    CHECK((world.last_port(3) == 7001 && world.last_port(4) == 0));
  });
}

TEST_CASE("a group among the hosts gets a warning") {
  const auto node = [](Env& env) { return rpc_node(env, PeerOptions(7000, {{"all", 7000}})); };
  CHECK(log_of(node, [](World&) {}).contains("move it from `hosts` to `groups`"));
}

Task<void> echo_node(Env& env) {
  NodeConfig config;
  config.discovery = by_group().discovery;
  config.groups = by_group().groups;
  co_await run_node(env, config);
}

TEST_CASE("echo nodes find each other by a group") {
  const std::string log = log_of(&echo_node, [](World&) {});
  for (const int host : {1, 2, 3})
    CHECK(log.contains(fmt::format("Connected to peer [10.0.0.{}:7000]", host)));
}

Task<void> discover_twice(Env& env) {
  NodeState node({}, {});
  const HostPort absent{"n1", 7000};
  for (int turn = 0; turn < 2; ++turn) {
    Scope scope(env.executor);
    scope.spawn(discover_peer(env, absent, node));
    co_await env.clock.sleep_for(10s);
    scope.cancel();
    co_await scope.join();
    if (turn == 0) env.log.info("It has left");
  }
}

TEST_CASE("an echo node keeps nothing about a peer that has left") {
  const std::string log = log_of(&discover_twice, [](World&) {});
  CHECK(log.substr(log.find("It has left")).contains("Cannot reach peer [n1:7000]"));
}

}  // namespace piccolo::service_test::peer_worlds
