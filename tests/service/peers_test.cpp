// Sets of peers on one machine.

#include "piccolo/node/peer_options_file.hpp"
#include "piccolo/rpc/peer_set.hpp"
#include "rpc_pair.hpp"

namespace piccolo::service_test::peers {

struct Remove : Block {
  static constexpr std::string_view name = "Remove";
};

PeerOptions quick(std::vector<HostPort> hosts = {}, std::uint16_t port = 0) {
  PeerOptions options(port, std::move(hosts));
  options.discovery.bind_host = "127.0.0.1";
  options.timing.retry = options.timing.retry_max = 10ms;
  return options;
}

HostPort at(const Endpoint& local, std::string host = "127.0.0.1") {
  return {std::move(host), local.port};
}

Task<void> until_connected(BasicPeerSet& peers, std::size_t count) {
  while (peers.connected().size() != count) {
    const Result<void> waited = co_await peers.changed();
    REQUIRE(outcome(waited) == "ok");
  }
}

Task<void> note_life(std::string* events, const HostPort& /*address*/, rpc::Peer& /*peer*/) {
  *events += "begin ";
  Flag never;
  co_await never.wait();
  *events += "end ";
}

BOTH_WORLDS("a set climbs to a free port, leaves itself out, and takes two names for one peer") {
  RpcPair other(env);
  Watched log(env);
  PeerOptions options = quick({at(other.local), at(other.local, "localhost")}, other.local.port);
  options.climbs_to_free_port = true;
  rpc::PeerSet peers(log.env, options);
  const Result<Listener> listener = co_await peers.listen();
  const HostPort own = at(listener.value().local_endpoint());
  CHECK(own.port > other.local.port);
  CHECK((peers.add(own) && !peers.add(own)));
  Scope scope(env.executor);
  scope.spawn(peers.run());
  co_await log.until_logged("that is this node");
  co_await log.until_logged("under another name");
  co_await until_connected(peers, 1);
  co_await other.echo();
  CHECK(other.server.connections() == 2);  // with that of its own peer
  const Echo request{"works"};
  auto reply = co_await peers.find(peers.connected().front())->call(request, 1h);
  CHECK(reply == "works");
  reply = co_await peers.find(own)->call(request, 1h);
  CHECK(outcome(reply) == "not_connected");
  const HostPort own_name("localhost", own.port);
  peers.add(own_name);
  reply = co_await peers.find(own_name)->call(request, 1h);
  CHECK(outcome(reply) == "not_connected");
  MetricsWriter metrics;
  peers.write_metrics(metrics);
  CHECK(metrics.text().contains("\npeers_connected 1\n"));
  CHECK(!metrics.text().contains(own.to_string()));
  co_await cancel_and_join(scope);
  co_await other.finish();
}

BOTH_WORLDS("peers are added and removed while the set runs, also during a call") {
  RpcPair other(env);
  const HostPort address = at(other.local);
  std::string changes;
  std::string lives;
  rpc::PeerSet peers(env, quick());
  peers.on_change([&](const HostPort&, bool has_joined) { changes += has_joined ? '+' : '-'; });
  Scope scope(env.executor);
  scope.spawn(peers.run(std::bind_front(&note_life, &lives)));
  CHECK(peers.find(address) == nullptr);
  peers.set_hosts({address});
  const std::shared_ptr<rpc::Peer> peer = peers.find(address);
  other.server.on<Remove>([&](const Remove&) {
    peers.set_hosts({});
    return other.block();
  });
  const Remove request;
  auto reply = co_await peer->call(request, 1h);
  CHECK(outcome(reply) == "connection_reset");
  CHECK((peers.find(address) == nullptr && !peers.remove(address)));
  peers.add(address);
  while (changes != "+-+") {
    const Result<void> waited = co_await peers.changed();
    REQUIRE(outcome(waited) == "ok");
  }
  const Echo echo{"works"};
  co_await peers.find(address)->call(echo, 1h);
  co_await other.finish();
  co_await until_connected(peers, 0);
  CHECK(lives == "begin end begin ");
  co_await cancel_and_join(scope);
  CHECK(changes == "+-+-");
  CHECK(lives == "begin end begin end ");
}

BOTH_WORLDS("`insist` ends when its peer is removed") {
  RpcPair other(env);
  rpc::PeerSet peers(env, quick({at(other.local)}));
  other.server.on<Remove>([&](const Remove&) {
    peers.set_hosts({});
    return other.block();
  });
  Scope scope(env.executor);
  scope.spawn(peers.run());
  const std::shared_ptr<rpc::Peer> peer = peers.find(at(other.local));
  const Remove request;
  const Result<void> reply = co_await peer->insist(request, 1h);
  CHECK((outcome(reply) == "not_connected" || outcome(reply) == "connection_reset"));
  co_await cancel_and_join(scope);
  co_await other.finish();
}

Task<void> greet(const HostPort& peer, Stream& stream) { co_await stream.write_line(peer.host); }

Task<void> pass_on_line(Mailbox<std::string>* lines, Stream stream) {
  const Result<std::string> line = co_await stream.read_line();
  lines->try_send(line.value_or("lost"));
}

BOTH_WORLDS("a set of plain streams reconnects, and verifies a group's members by its name") {
  const Authority authority;
  tls::Tls secure(env, authority.member("localhost"), tls::Clients::members);
  Listener listener = any_port(env);
  PeerOptions options = quick();
  options.groups = {at(listener.local_endpoint(), "localhost")};
  options.wrap = secure.peer_connector();
  PeerSet peers(env, options);
  Mailbox<std::string> lines(10);
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, std::move(listener), std::bind_front(&pass_on_line, &lines),
                                serving_with(1s, secure.acceptor())));
  scope.spawn(peers.run(&greet));
  for (int each = 0; each < 3; ++each) {
    const Result<std::string> line = co_await lines.receive();
    CHECK(line == "127.0.0.1");
  }
  co_await cancel_and_join(scope);
}

BOTH_WORLDS("a set refuses a time of 0, and an address of another machine") {
  PeerOptions options = quick();
  options.discovery.bind_host = "192.0.2.77";
  PeerSet peers(env, options);
  const Result<Listener> listener = co_await peers.listen();
  CHECK(outcome(listener) == "address_not_available");
  options.lookup_interval = 0s;
  CHECK_THROWS_AS(PeerSet(env, options), std::invalid_argument);
}

TEST_CASE("the options of a set come from a file that has other sections too") {
  const PeerOptions options = parse_peer_options(
      "\xef\xbb\xbfname = 1\r\n[mine]\r\nx = 2\r\n[discovery]\r\ngroups = "
      "['all:7']\r\n[timing]\r\nlookup_interval = '3s'",
      "c");
  CHECK(options.groups == std::vector<HostPort>{{"all", 7}});
  CHECK(options.lookup_interval == 3s);
  for (const char* text : {"", "hosts = []\n[discovery]", "[discovery]\nhost = []",
                           "[discovery]\n[timng]", "[discovery"})
    CHECK_THROWS_AS(parse_peer_options(text, "c"), ConfigError);
  for (const char* path : {"/", "/dev/zero", "/no/such/file"})
    CHECK_THROWS_AS(read_peer_options(path), ConfigError);
}

}  // namespace piccolo::service_test::peers
