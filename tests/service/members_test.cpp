// Peer sets in surroundings that are less kind than usual: slow or wrong names, dead hosts and
// sandboxes. Each case is a campaign or a fixed run that fails if the set only trusts addresses and
// TCP.

#include <array>
#include <list>

#include "piccolo/rpc.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/testing.hpp"
#include "sanitized.hpp"
#include "support.hpp"

namespace piccolo::service_test::members {

struct Who {
  static constexpr std::string_view name = "Who";
  using Reply = std::string;
  static auto fields() { return std::tie(); }
};

struct Cluster {
  PeerOptions options{7000, {{"n1", 7000}, {"n2", 7000}, {"n3", 7000}}};
  std::set<std::string> identified;    // the nodes that have an identity
  std::set<std::string> facts;         // what the nodes have seen
  std::set<std::string> answers = {};  // such as "n2:7000 is n2"
};

Task<void> keep_asking(Env& env, Cluster& cluster, const std::string& own, const HostPort& address,
                       rpc::Peer& peer) {
  const Who request;
  for (Result<void> slept; slept;) {
    const Result<std::string> name = co_await peer.call(request, 1s);
    if (name) cluster.answers.insert(fmt::format("{} is {}", address, *name));
    if (name && *name == own) cluster.facts.insert("called itself");
    if (name && cluster.options.groups.empty() && *name != address.host)
      cluster.facts.insert("mixed up");
    slept = co_await env.clock.sleep_for(500ms);
  }
}

Task<void> member(Env& env, Cluster& cluster, std::string name) {
  PeerOptions options = cluster.options;
  if (cluster.identified.contains(name)) options.identity = name;
  rpc::PeerSet peers(env, options);
  Result<Listener> listener = co_await peers.listen();
  if (!listener) co_return;
  rpc::Server server(env);
  server.on<Who>([&](const Who&, const rpc::Caller& caller) {
    cluster.facts.insert(fmt::format("`{}` called {}", caller.identity, name));
    if (const auto self = peers.self()) cluster.facts.insert(name + " is " + self->host);
    return name;
  });
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(*listener), 100ms));
  scope.spawn(peers.run(std::bind_front(&keep_asking, std::ref(env), std::ref(cluster), name)));
  co_await scope.join();
}

// Returns the failure of the first seed that fails, or "none".
std::string campaign(Cluster& cluster, std::string_view faults, std::uint64_t seeds,
                     const std::function<void(WorldOptions&)>& adjust = nullptr) {
  const auto build = [&](sim::Simulation& sim) {
    if (adjust) adjust(sim.options());
    for (const std::string name : {"n1", "n2", "n3"})
      sim.add_node(sim.add_host(name), name,
                   [&cluster, name](Env& env) { return member(env, cluster, name); });
    if (!cluster.options.groups.empty()) sim.world().add_name("all", {0, 1, 2});
    sim.peers_meet_again(60s);
  };
  const sim::WorldDescription world{"members", "", {}, build};
  sim::Scenario scenario(world);
  scenario.faults = FaultSet::parse(faults).value();
  scenario.duration = 30s;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const sim::RunResult run = sim::run_world(world, scenario, seed);
    if (run.violation) return fmt::format("seed {}: {}", seed, run.violation->detail);
  }
  return "none";
}

constexpr std::uint64_t many_seeds = test::sanitized ? 40 : 200;

TEST_CASE("a stale name never leads a call to another member") {
  Cluster by_default;
  CHECK(campaign(by_default, "names,kill", many_seeds) == "none");
  CHECK(by_default.answers ==
        std::set<std::string>{"n1:7000 is n1", "n2:7000 is n2", "n3:7000 is n3"});
  Cluster careful{.identified = {"n1", "n2", "n3"}, .facts = {}};
  CHECK(campaign(careful, "names,kill", many_seeds) == "none");
  CHECK(careful.facts == std::set<std::string>{"`n1` called n2", "`n1` called n3", "`n2` called n1",
                                               "`n2` called n3", "`n3` called n1", "`n3` called n2",
                                               "n1 is n1", "n2 is n2", "n3 is n3"});
}

// Members that each have a list of their own, in a world without faults.
struct Lab {
  using Answers = std::set<std::string>;

  Cluster& start(HostId host, const std::string& name, std::uint16_t port,
                 std::vector<HostPort> hosts) {
    Cluster& own = members.emplace_back();
    own.options = PeerOptions(port, std::move(hosts));
    world.start(
        world.add_process(host, name, [&own, name](Env& env) { return member(env, own, name); }));
    return own;
  }
  void run_a_minute() { CHECK(world.run_until(world.now() + 1min)); }

  std::list<Cluster> members;
  World world{1, WorldOptions()};
};

TEST_CASE("a member whose hostname is not listed keeps the name that has always led to it") {
  Lab lab;
  lab.world.add_name("a", {lab.world.add_host("one")});
  lab.world.add_name("b", {lab.world.add_host("two")});
  const HostId third = lab.world.add_host("three");
  const std::vector<HostPort> hosts{{"a", 7000}, {"b", 7000}};
  lab.start(1, "b", 7000, hosts);
  lab.run_a_minute();
  lab.world.set_hosts_of_name("a", {1});
  const Cluster& caller = lab.start(third, "caller", 7000, hosts);
  lab.run_a_minute();
  CHECK(caller.answers == Lab::Answers{"b:7000 is b"});

  // A name that moves for good is taken over once the member has no other one.
  lab.world.set_hosts_of_name("b", {0});
  lab.run_a_minute();
  CHECK(caller.answers.contains("a:7000 is b"));
}

TEST_CASE("a member is accepted under another spelling of its name") {
  for (const bool has_identity : {false, true}) {
    Lab lab;
    lab.world.add_name("n1.cluster", {lab.world.add_host("n1")});
    Cluster& first = lab.start(0, "n1", 7000, {{"n1", 7000}, {"n2", 7000}});
    if (has_identity) first.identified = {"n1"};
    const Cluster& second =
        lab.start(lab.world.add_host("n2"), "n2", 7000, {{"n1.cluster", 7000}, {"10.0.0.2", 7000}});
    lab.run_a_minute();
    CHECK(first.answers == Lab::Answers{"n2:7000 is n2"});
    CHECK(second.answers == Lab::Answers{"n1.cluster:7000 is n1"});
  }
}

TEST_CASE("machines that have each other's hostnames are accepted") {
  Lab lab;
  lab.world.add_name("n1.cluster", {lab.world.add_host("n2")});
  lab.world.add_name("n2.cluster", {lab.world.add_host("n1")});
  const std::vector<HostPort> hosts{{"n1.cluster", 7000}, {"n2.cluster", 7000}};
  lab.start(0, "n1", 7000, hosts);
  lab.start(1, "n2", 7000, hosts);
  const Cluster& caller = lab.start(lab.world.add_host("third"), "caller", 7000, hosts);
  lab.run_a_minute();
  CHECK(caller.answers == Lab::Answers{"n1.cluster:7000 is n1", "n2.cluster:7000 is n2"});
}

TEST_CASE("the hostname decides if another member's name is stale from the start") {
  Lab lab;
  const HostId host = lab.world.add_host("n2");
  for (const char* name : {"n1.cluster", "n2.cluster"}) lab.world.add_name(name, {host});
  const std::vector<HostPort> hosts{{"n1.cluster", 7000}, {"n2.cluster", 7000}};
  lab.start(host, "n2", 7000, hosts);
  const Cluster& caller = lab.start(lab.world.add_host("third"), "caller", 7000, hosts);
  lab.run_a_minute();
  CHECK(caller.answers == Lab::Answers{"n2.cluster:7000 is n2"});
}

Task<void> copy_bytes(Stream& from, Stream& to) {
  std::array<char, 1000> buffer{};
  for (Result<void> written; written;) {
    const auto got = co_await from.read_some(std::as_writable_bytes(std::span(buffer)));
    if (got.value_or(0) == 0) co_return;
    written = co_await to.write_text({buffer.data(), *got});
  }
}

Task<void> forward_stream(Env& env, HostPort target, Stream client) {
  Result<Stream> server = co_await env.network.connect(target);
  if (server) co_await race(env.executor, copy_bytes(client, *server), copy_bytes(*server, client));
}

void start_forwarder(World& world, HostId host, std::uint16_t port, const HostPort& target) {
  world.start(world.add_process(host, fmt::format("to{}-{}", host, port), [=](Env& env) {
    return serve_connections(env, env.network.listen(port).value(),
                             std::bind_front(&forward_stream, std::ref(env), target));
  }));
}

TEST_CASE("a forwarder cannot make a member answer for another one, not even to itself") {
  Lab lab;
  const std::vector<HostPort> hosts{{"127.0.0.1", 7001}, {"127.0.0.1", 7002}, {"127.0.0.1", 7003}};
  start_forwarder(lab.world, lab.world.add_host("only"), 7002, hosts[0]);
  const Cluster& first = lab.start(0, "first", 7001, hosts);
  const Cluster& third = lab.start(0, "third", 7003, hosts);
  lab.run_a_minute();
  CHECK(first.answers == Lab::Answers{"127.0.0.1:7003 is third"});
  CHECK(third.answers == Lab::Answers{"127.0.0.1:7001 is first"});
}

TEST_CASE("members that each list themselves as the loopback accept each other") {
  Lab lab;
  const HostPort own("127.0.0.1", 7000);
  for (const char* name : {"n1", "n2"}) {
    const HostId host = lab.world.add_host(name);
    // A tunnel, which ends on the loopback at both sides.
    start_forwarder(lab.world, host, 7001, {host == 0 ? "n2" : "n1", 7002});
    start_forwarder(lab.world, host, 7002, own);
    lab.start(host, name, 7000, {own, {"127.0.0.1", 7001}});
  }
  const Cluster& remote = lab.start(lab.world.add_host("n3"), "n3", 8000, {own, {"n1", 7000}});
  lab.run_a_minute();
  CHECK(lab.members.front().answers == Lab::Answers{"127.0.0.1:7001 is n2"});
  CHECK(remote.answers == Lab::Answers{"n1:7000 is n1"});
}

TEST_CASE("members with and without an identity connect to each other") {
  Cluster mixed{.identified = {"n1"}, .facts = {}};
  CHECK(campaign(mixed, "hup", 3) == "none");
  for (const char* fact : {"`n1` called n2", "`` called n1", "n2 is n2"})
    CHECK(mixed.facts.contains(fact));
}

TEST_CASE("the members of a group meet again after faults of its name") {
  Cluster group{.options = {7000, {}}, .identified = {"n1", "n2", "n3"}, .facts = {}};
  group.options.groups = {{"all", 7000}};
  CHECK(campaign(group, "names", many_seeds / 2) == "none");
  CHECK((group.facts.contains("n2 is 10.0.0.2") && !group.facts.contains("called itself")));
}

TEST_CASE("peers meet although each lookup takes longer than `connect_timeout`") {
  Cluster cluster;
  CHECK(campaign(cluster, "none", 3,
                 [](WorldOptions& options) { options.resolve_latency = 5100ms; }) == "none");
}

TEST_CASE("a node that cannot list its addresses still leaves itself out") {
  Cluster cluster;
  CHECK(campaign(cluster, "hup", 3,
                 [](WorldOptions& options) { options.lists_local_addresses = false; }) == "none");
  CHECK((cluster.facts.contains("n1 is n1") && !cluster.facts.contains("called itself")));
}

Task<void> keep_writing(Env& env, std::size_t bytes, const HostPort& /*peer*/, Stream& stream) {
  const std::string line(bytes, 'x');
  for (Result<void> done; done;) {
    done = co_await stream.write_line(line);
    if (done) done = co_await env.clock.sleep_for(100ms);
  }
}

Task<void> writer(Env& env, std::size_t bytes, std::vector<TimePoint>& losses) {
  PeerOptions options(0, {{"n2", 7000}});
  options.lookup_interval = 1s;
  options.timing.idle_timeout = 5s;
  PeerSet peers(env, options);
  peers.on_change([&](const HostPort&, bool has_joined) {
    if (!has_joined) losses.push_back(env.clock.now());
  });
  co_await peers.run(std::bind_front(&keep_writing, std::ref(env), bytes));
}

Task<void> never_read(Env& env) {
  const Result<Listener> listener = env.network.listen(7000);
  co_await env.clock.sleep_for(24h);
}

// The times at which a node that keeps writing loses its peer, if `meddle` is called after 10 s.
std::vector<TimePoint> losses_of_writer(std::size_t bytes,
                                        const std::function<void(World&)>& meddle) {
  std::vector<TimePoint> losses;
  World world(1, WorldOptions());
  world.start(world.add_process(world.add_host("n1"), "n1",
                                [&](Env& env) { return writer(env, bytes, losses); }));
  world.start(world.add_process(world.add_host("n2"), "n2", &never_read));
  CHECK(world.run_until(TimePoint(10s)));
  meddle(world);
  CHECK(world.run_until(TimePoint(10min)));
  return losses;
}

TEST_CASE(
    "a dead peer is lost within `idle_timeout` while it is written to, and a slow one stays") {
  const auto dead =
      losses_of_writer(10, [](World& world) { world.inject(Partition{0, 1}).detach(); });
  REQUIRE(dead.size() == 1);
  CHECK((dead.front() > TimePoint(13s) && dead.front() <= TimePoint(15s)));
  CHECK(losses_of_writer(100'000, [](World&) {}).empty());
}

TEST_CASE("a connected host outlasts any denial of its name, or of its address family") {
  const auto with_name = [](NameTrouble::What what, Duration time) {
    return losses_of_writer(
        1, [=](World& world) { world.inject(NameTrouble{1, what}).heal_at(world.now() + time); });
  };
  CHECK(with_name(NameTrouble::What::unknown, 5min).empty());
  CHECK(with_name(NameTrouble::What::unanswered, 5min).empty());
  CHECK(with_name(NameTrouble::What::no_ipv4, 9min).empty());
}

Task<void> listen_by_name(Env& env, std::string& result) {
  PeerOptions options(7000, {});
  options.discovery.bind_host = "n1";
  PeerSet peers(env, options);
  const Result<Listener> listener = co_await peers.listen();
  result = outcome(listener);
}

TEST_CASE("`listen` waits while the name in `bind_host` is denied") {
  std::string result;
  World world(1, WorldOptions());
  const HostId host = world.add_host("n1");
  world.inject(NameTrouble{host, NameTrouble::What::unknown}).heal_at(TimePoint(10s));
  world.start(world.add_process(host, "n1", [&](Env& env) { return listen_by_name(env, result); }));
  CHECK((world.run_until(TimePoint(1min)) && result == "ok"));
}

BOTH_WORLDS("by default, a set waits for its own port") {
  Listener taken = any_port(env);
  const std::uint16_t port = taken.local_endpoint().port;
  Watched log(env);
  PeerOptions options;
  options.discovery.bind_port = port;
  options.timing.retry = options.timing.retry_max = 1ms;
  PeerSet peers(log.env, options);
  const auto first =
      co_await race(env.executor, peers.listen(), log.until_logged("Waiting for a free port"));
  CHECK(first.index() == 1);
  taken.close();
  const Result<Listener> listener = co_await peers.listen();
  CHECK(listener.value().local_endpoint().port == port);
}

}  // namespace piccolo::service_test::members
