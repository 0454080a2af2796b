// What each kind of answer of a name server does to a peer set. The same steps run in the simulator
// and against glibc. For the latter, dns_test.py provides namespaces in which this program is the
// name server.

#include <array>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/piccolo.hpp"
#include "support.hpp"

namespace piccolo::service_test::dns {

enum class Trouble : std::uint8_t {
  none,
  late,
  failing,
  no_ipv4,
  no_ipv6,
  first_query_lost,
};
constexpr Duration lateness = 600ms;

// Gives the name `pods.test` the first so many of two hosts.
using SetZone = std::function<void(unsigned hosts, Trouble trouble)>;

Task<void> hold(const HostPort& /*peer*/, Stream& stream) { co_await stream.read_line(); }

Task<void> until_connected(PeerSet& peers, std::size_t count) {
  while (peers.connected().size() != count) {
    const Result<void> waited = co_await peers.changed();
    REQUIRE(outcome(waited) == "ok");
  }
}

Task<void> until_logged_often(Watched& log, std::string words) {
  for (int each = 0; each < 5; ++each) {
    log.text.clear();
    co_await log.until_logged(words);
  }
}

Task<Result<Stream>> pass_if(bool is_reachable, Stream stream) {
  if (!is_reachable) co_return failure(std::errc::connection_refused);
  co_return std::move(stream);
}

Task<void> hold_until(Changes* cut, const HostPort& /*peer*/, Stream& /*stream*/) {
  co_await cut->wait();
}

Task<void> follow_group(Env& env, SetZone set_zone) {
  Watched log(env);
  PeerOptions options;
  options.groups = {{"pods.test", 7000}};
  options.lookup_interval = options.timing.retry = options.timing.retry_max = 50ms;
  options.timing.connect_timeout = lateness / 3;
  bool is_reachable = true;
  options.wrap = [&](Stream stream, const std::string&) {
    return pass_if(is_reachable, std::move(stream));
  };
  PeerSet peers(log.env, options);
  Changes cut;
  int losses = 0;
  peers.on_change([&losses](const HostPort&, bool has_joined) { losses += has_joined ? 0 : 1; });
  Scope scope(env.executor);
  set_zone(2, Trouble::late);
  scope.spawn(peers.run(std::bind_front(&hold_until, &cut)));
  co_await until_connected(peers, 2);

  set_zone(2, Trouble::failing);
  co_await until_logged_often(log, "resolve_again; keeping its 2 peers");
  set_zone(2, Trouble::no_ipv4);
  co_await until_logged_often(log, "lacks an address family; keeping its 2 peers");
  CHECK(losses == 0);

  set_zone(1, Trouble::none);
  co_await until_connected(peers, 1);
  const TimePoint emptied = env.clock.now();
  set_zone(0, Trouble::none);
  while (env.clock.now() - emptied < 4s && losses == 1) {
    log.text.clear();
    co_await log.until_logged("the group [");
  }
  CHECK(losses == 1);
  is_reachable = false;
  cut.notify();
  const TimePoint cut_at = env.clock.now();
  co_await log.until_logged("no longer exists; removing its 1 peers");
  CHECK(env.clock.now() - cut_at >= 2s);  // a peer that only restarts stays in the group

  is_reachable = true;
  set_zone(2, Trouble::none);
  co_await until_connected(peers, 2);
  CHECK(losses == 2);
  co_await cancel_and_join(scope);
}

Task<void> only_listen(Env& env) {
  const Result<Listener> listener = env.network.listen(7000);
  co_await env.clock.sleep_for(24h);
}

TEST_CASE("sim: a group follows late, failed, partial, changed and empty answers") {
  World world(1, WorldOptions());
  for (const char* name : {"n1", "n2"})
    world.start(world.add_process(world.add_host(name), name, &only_listen));
  world.add_name("pods.test", {0, 1});
  InjectedFault fault;
  const SetZone set_zone = [&](unsigned count, Trouble trouble) {
    std::vector<HostId> hosts{0, 1};
    hosts.resize(count);
    world.set_hosts_of_name("pods.test", hosts);
    fault.heal();
    if (trouble == Trouble::none) return;
    using What = NameTrouble::What;
    const What what = trouble == Trouble::late      ? What::late
                      : trouble == Trouble::failing ? What::unanswered
                                                    : What::no_ipv4;
    fault =
        world.inject(NameTrouble{.host = 0, .what = what, .late = lateness, .is_of_groups = true});
  };
  const ProcessId node = world.add_process(world.add_host("node"), "node",
                                           [&](Env& env) { return follow_group(env, set_zone); });
  world.start(node);
  CHECK((world.run_until(TimePoint(10min)) && !world.running(node)));
}

// Returns the time that a peer set needs to join its peer while the name server has this trouble.
Duration time_to_join(NameTrouble trouble, Duration lasts) {
  World world(1, WorldOptions());
  world.start(world.add_process(world.add_host("n1"), "n1", &only_listen));
  world.inject(trouble).heal_at(TimePoint(lasts));
  Duration taken = Duration::max();
  const auto join = [](Env& env, Duration& time) -> Task<void> {
    PeerOptions options;
    options.discovery.hosts = {{"n1", 7000}};
    options.timing.connect_timeout = 1s;
    PeerSet peers(env, options);
    Scope scope(env.executor);
    const TimePoint begin = env.clock.now();
    scope.spawn(peers.run(&hold));
    co_await until_connected(peers, 1);
    time = env.clock.now() - begin;
    co_await cancel_and_join(scope);
  };
  world.start(
      world.add_process(world.add_host("n2"), "n2", [&](Env& env) { return join(env, taken); }));
  CHECK(world.run_until(TimePoint(1min)));
  return taken;
}

TEST_CASE("sim: a lookup is repeated after `connect_timeout`, and the first answer counts") {
  using What = NameTrouble::What;
  CHECK(time_to_join({.host = 0, .what = What::unanswered}, 100ms) / 500ms == 2);
  CHECK(time_to_join({.host = 0, .what = What::unanswered}, 2500ms) / 500ms == 6);
  CHECK(time_to_join({.host = 0, .what = What::late, .late = 2500ms}, 1min) / 500ms == 5);
}

// A name server (RFC 1035) that gives every name the same addresses.
struct NameServer {
  std::string answer_to(std::string_view query) const {
    constexpr std::size_t header_bytes = 12;
    const std::string_view question =
        query.substr(header_bytes, query.find('\0', header_bytes) + 5 - header_bytes);
    const bool is_ipv4 = question[question.size() - 3] == 1;
    const bool fails =
        trouble == Trouble::failing || trouble == (is_ipv4 ? Trouble::no_ipv4 : Trouble::no_ipv6);
    constexpr char server_failure = 2;
    constexpr char no_such_name = 3;
    const char code = fails ? server_failure : hosts == 0 ? no_such_name : '\0';
    const auto records = static_cast<char>(fails || (!is_ipv4 && !has_ipv6) ? 0 : hosts);
    std::string answer(query.substr(0, 2));
    answer += {'\x85', static_cast<char>(0x80 | code), 0, 1, 0, records, 0, 0, 0, 0};
    answer += question;
    for (char host = 2; host < 2 + records; ++host) {
      const std::string address =
          is_ipv4 ? std::string{127, 0, 0, host} : "\xfd" + std::string(14, '\0') + host;
      answer += {'\xc0', 12, 0, question[question.size() - 3],    0, 1, 0, 0,
                 0,      1,  0, static_cast<char>(address.size())};
      answer += address;
    }
    return answer;
  }

  Task<void> run(Env& env, DatagramSocket socket) const {
    std::optional<Endpoint> first_client;
    std::array<char, 512> buffer{};
    for (;;) {
      const auto got = co_await socket.receive_from(std::as_writable_bytes(std::span(buffer)));
      if (!got) co_return;
      if (!first_client) first_client = got->from;
      if (trouble == Trouble::first_query_lost && got->from == first_client) continue;
      const std::string answer = answer_to({buffer.data(), got->bytes});
      if (trouble == Trouble::late) co_await env.clock.sleep_for(lateness);
      co_await socket.send_to(std::as_bytes(std::span(answer)), got->from);
    }
  }

  unsigned hosts = 0;
  Trouble trouble = Trouble::none;
  bool has_ipv6 = true;
};

Task<void> follow_real_group(Env& env) {
  NameServer server;
  const Listener members = env.network.listen(Endpoint(Address(), 7000)).value();
  Scope scope(env.executor);
  scope.spawn(server.run(env, env.network.bind_datagram(conformance::loopback(53)).value()));
  const SetZone set_zone = [&server](unsigned hosts, Trouble trouble) {
    server = {hosts, trouble};
  };
  co_await follow_group(env, set_zone);
  co_await cancel_and_join(scope);
}

TEST_CASE("glibc: a group follows late, failed, partial, changed and empty answers", "[.glibc]") {
  RealWorld world({.handle_signals = false});
  world.start(0, &follow_real_group);
  world.run();
}

// Connects to one host, and then adds the other. Returns true if the second one is held up.
Task<bool> is_second_held_up(Env& env, HostPort first, HostPort second) {
  Watched log(env);
  PeerOptions options;
  options.discovery.hosts = {first};
  PeerSet peers(log.env, options);
  Scope scope(env.executor);
  scope.spawn(peers.run(&hold));
  co_await until_connected(peers, 1);
  log.text.clear();
  peers.add(second);
  bool is_held_up = false;
  while (!is_held_up && peers.connected().size() < 2) {
    co_await log.until_logged("[");
    is_held_up = std::exchange(log.text, {}).contains("through the other address family");
  }
  co_await cancel_and_join(scope);
  co_return is_held_up;
}

// dns_test.py puts `listed.test` into /etc/hosts, with only an IPv4 address.
Task<void> mix_families(Env& env) {
  NameServer server;
  const Listener members = env.network.listen(Endpoint(*Address::parse("::"), 7000)).value();
  Scope scope(env.executor);
  scope.spawn(server.run(env, env.network.bind_datagram(conformance::loopback(53)).value()));
  const HostPort address("::1", 7000);
  for (const Trouble trouble : {Trouble::none, Trouble::no_ipv6, Trouble::failing}) {
    server = {1, trouble, false};
    const HostPort name(trouble == Trouble::failing ? "listed.test" : "pods.test", 7000);
    const bool address_waits = co_await is_second_held_up(env, name, address);
    const bool name_waits = co_await is_second_held_up(env, address, name);
    INFO(static_cast<int>(trouble));
    CHECK(address_waits == (trouble == Trouble::no_ipv6));
    CHECK(name_waits == (trouble == Trouble::no_ipv6));
  }
  co_await cancel_and_join(scope);
}

TEST_CASE("glibc: a name with one family only holds up a peer if a query has failed", "[.glibc]") {
  RealWorld world({.handle_signals = false});
  world.start(0, &mix_families);
  world.run();
}

// dns_test.py gives the resolver a timeout of 30 s, and the test's deadline is shorter than that.
Task<void> lose_first_query(Env& env) {
  NameServer server{1, Trouble::first_query_lost};
  const Listener members = env.network.listen(Endpoint(Address(), 7000)).value();
  Scope scope(env.executor);
  scope.spawn(server.run(env, env.network.bind_datagram(conformance::loopback(53)).value()));
  PeerOptions options;
  options.discovery.hosts = {{"lost.test", 7000}};
  options.timing.connect_timeout = 200ms;
  PeerSet peers(env, options);
  scope.spawn(peers.run(&hold));
  const Result<void> joined = co_await with_timeout(env.clock, 25s, until_connected(peers, 1));
  CHECK(outcome(joined) == "ok");
  co_await cancel_and_join(scope);
}

TEST_CASE("glibc: a lookup whose query was lost is repeated", "[.glibc]") {
  RealWorld world({.handle_signals = false});
  world.start(0, &lose_first_query);
  world.run();
}

// dns_test.py lists a second name server, at 127.0.0.2. It stands for a public one that does not
// know the cluster's names. The peer set takes 3 s to believe that a name is gone.
Task<void> outlast_an_outage(Env& env) {
  NameServer first{1};
  const NameServer second{0};
  const Listener members = env.network.listen(Endpoint(Address(), 7000)).value();
  Scope scope(env.executor);
  scope.spawn(first.run(env, env.network.bind_datagram(conformance::loopback(53)).value()));
  scope.spawn(second.run(env, env.network.bind_datagram({Address::v4(127, 0, 0, 2), 53}).value()));
  Watched log(env);
  PeerOptions options;
  options.discovery.hosts = {{"pods.test", 7000}};
  options.groups = {{"pods.test", 7001}};
  options.lookup_interval = 50ms;
  const Listener group_members = env.network.listen(Endpoint(Address(), 7001)).value();
  PeerSet peers(log.env, options);
  scope.spawn(peers.run(&hold));
  co_await until_connected(peers, 2);
  first.trouble = Trouble::failing;
  const TimePoint failed_at = env.clock.now();
  while (env.clock.now() - failed_at < 4s && peers.connected().size() == 2) {
    log.text.clear();
    co_await log.until_logged("the group [");
  }
  CHECK(log.text.contains("host_not_found"));
  CHECK(peers.connected().size() == 2);
  co_await cancel_and_join(scope);
}

TEST_CASE("glibc: peers stay connected while an outage looks like a denial", "[.glibc]") {
  RealWorld world({.handle_signals = false});
  world.start(0, &outlast_an_outage);
  world.run();
}

}  // namespace piccolo::service_test::dns
