// What 1082bb4c added for services, in a program that says `using namespace`. Each world is one
// part, and fails unless all of its steps hold. `cluster serve` and `cluster call PORT` use real
// sockets, for rpc_streams_test.py.
#include <iostream>
#include <piccolo/core/close_gracefully.hpp>
#include <piccolo/core/discovery_config.hpp>
#include <piccolo/core/inbox.hpp>
#include <piccolo/core/metrics.hpp>
#include <piccolo/core/offload.hpp>
#include <piccolo/core/peer_set.hpp>
#include <piccolo/core/reload_signal.hpp>
#include <piccolo/core/serve_options.hpp>
#include <piccolo/core/with_grace.hpp>
#include <piccolo/net_real/real_world.hpp>
#include <piccolo/node/peer_options_file.hpp>
#include <piccolo/rpc/metrics.hpp>
#include <piccolo/rpc/peer_set.hpp>
#include <piccolo/rpc/streams.hpp>
#include <piccolo/sim.hpp>
#include <piccolo/tls/simulated_certificate.hpp>
#include <thread>

using namespace piccolo;
using namespace piccolo::sim;
using namespace std::chrono_literals;

// A program's own names. No later release may make one of them ambiguous through these headers.
#define OWN(name) \
  struct name {}; \
  name own_##name;
// clang-format off
OWN(Peer) OWN(Cluster) OWN(Member) OWN(Group) OWN(Counter) OWN(Gauge) OWN(Histogram) OWN(Registry)
OWN(Outbox) OWN(Sender) OWN(Signal) OWN(Reloader) OWN(Watcher) OWN(Topic) OWN(Balancer) OWN(Breaker)
OWN(Limiter) OWN(Tracer) OWN(Span) OWN(Health) OWN(Drain) OWN(Lease)
// clang-format on
#define MUST(...)                                                \
  if (const bool holds = static_cast<bool>(__VA_ARGS__); !holds) \
  throw std::runtime_error("error: " #__VA_ARGS__)
#define AWAIT(name, ...) auto name = co_await __VA_ARGS__

            template <class T, class Code>
            bool fails(const Result<T>& result, Code code) {
  return !result && result.error() == code;
}
Task<void> nap(Env& env, Duration time) { co_await env.clock.sleep_for(time); }
Task<void> finish(Scope& scope) {
  scope.cancel();
  co_await scope.join();
}

struct Who {
  static constexpr std::string_view name = "Who";
  using Reply = std::string;
  int unused = 0;
  auto fields() { return std::tie(unused); }
};
struct Count {  // a negative number: no end
  static constexpr std::string_view name = "Count";
  using ServerMessage = int;
  int up_to = 0;
  auto fields() { return std::tie(up_to); }
};
struct Sum {  // answers after the client's end
  static constexpr std::string_view name = "Sum";
  using ClientMessage = int;
  using ServerMessage = int;
  int first = 0;
  auto fields() { return std::tie(first); }
};
struct Fill {
  static constexpr std::string_view name = "Fill";
  using ServerMessage = std::string;
  std::size_t bytes = 0;
  auto fields() { return std::tie(bytes); }
};

Task<void> count(Env& env, const Count& request, rpc::ServerStream<Count>& stream) {
  for (int number = 1; number <= std::abs(request.up_to); ++number) {
    AWAIT(sent, stream.send(number));
    if (!sent) co_return;
  }
  if (request.up_to < 0) co_await nap(env, 1h);
}
Task<Result<void>> sum(const Sum& request, rpc::ServerStream<Sum>& stream) {
  stream.use_grace();
  for (int total = request.first;;) {
    AWAIT(number, stream.receive());
    if (fails(number, Errc::end_of_stream)) co_return co_await stream.send(total);
    if (!number) co_return failure(number.error());
    if (*number < 0) co_return failure(std::errc::permission_denied);
    total += *number;
  }
}
Task<void> fill(const Fill& request, rpc::ServerStream<Fill>& stream) {
  const std::string text(request.bytes, 'x');
  co_await stream.send(text);
}
void add_handlers(Env& env, rpc::Server& server) {
  server.on<Who>(
      [](const Who&, const rpc::Caller& caller) { return tls::peer_name(*caller.stream); });
  server.on_stream<Count>([&env](const Count& request, rpc::ServerStream<Count>& stream) {
    return count(env, request, stream);
  });
  server.on_stream<Sum>(&sum);
  server.on_stream<Fill>(&fill);
}

// ---- streams and their metrics ----

Task<void> streams(Env& env) {
  rpc::Server server(
      env, nullptr,
      {.stream_window_bytes = 16 << 10, .streams_per_connection_max = 1, .streams_max = 8});
  add_handlers(env, server);
  rpc::Peer peer(env, HostPort("127.0.0.1", 7000));
  Scope servers(env.executor), peers(env.executor);
  servers.spawn(server.run(env.network.listen(7000).value(), 500ms));
  peers.spawn(peer.run());
  {
    rpc::ClientStream stream(peer, Count{20'000}, 30s);  // more than the first credit
    for (int expected = 1; expected <= 20'000; ++expected) {
      AWAIT(number, stream.receive());
      MUST(number == expected);
    }
    AWAIT(end, stream.receive());
    MUST(fails(end, Errc::end_of_stream));
  }
  for (const int last : {4, -4}) {
    co_await nap(env, 10ms);
    rpc::ClientStream stream(peer, Sum{100});
    co_await stream.send(3);
    co_await stream.send(last);
    stream.finish();
    AWAIT(total, stream.receive());
    MUST(last > 0 ? total == 107 : fails(total, std::errc::permission_denied));
  }
  co_await nap(env, 10ms);
  rpc::ClientStream endless(peer, Count{-1});
  AWAIT(first, endless.receive());
  AWAIT(none, with_timeout(env.clock, 1s, endless.receive()));
  rpc::ClientStream further(peer, Count{1});
  AWAIT(refused, further.receive());
  MUST(first == 1 && fails(none, std::errc::timed_out) && fails(refused, rpc::Error::overloaded));
  MetricsWriter metrics("app_");
  rpc::write_metrics(metrics, server, {{"port", "7000"}});
  rpc::write_metrics(metrics, peer);
  MUST(metrics.text().contains("\napp_rpc_server_open_streams{port=\"7000\"} 1\n"));
  for (const char* name : {"calls_total", "errors_total", "stream_seconds_count",
                           "sent_messages_total", "received_messages_total"})
    MUST(metrics.text().contains(fmt::format("\napp_rpc_client_{}{{", name)) &&
         metrics.text().contains(fmt::format("\napp_rpc_server_{}{{", name)));
  MUST(metrics.text().contains("\napp_rpc_client_connected{peer=\"127.0.0.1:7000\"} 1\n"));
  servers.cancel();
  AWAIT(drained, endless.receive());
  MUST(fails(drained, rpc::StreamError::drained));
  co_await finish(peers);
  co_await servers.join();
}

// ---- Inbox, workers, drains and orderly closes ----

Task<void> compute(Env& env, Inbox<int>::Sender sender, int number) {
  auto work = [sender, number] { return sender.send_blocking(number).has_value(); };
  co_await offload(env, work);
}
Task<void> slow_session(Env& env, Stream stream) {
  AWAIT(line, stream.read_line());
  if (line == "wait") co_await until_draining(stream);
  if (line == "work") co_await nap(env, 2s);
  const char* const reply = is_draining(stream) ? "last" : "more";
  if (line) co_await stream.write_line(reply);
}

Task<void> parts(Env& env) {
  Inbox<int> inbox(16);
  Scope scope(env.executor);
  const TimePoint begin = env.clock.now();
  for (int number = 1; number <= 16; ++number) scope.spawn(compute(env, inbox.sender(), number));
  co_await scope.join();
  MUST(env.clock.now() - begin < 20ms);  // see `set_workers`
  MUST(fails(inbox.sender().try_send(0), std::errc::operation_would_block));
  inbox.close();
  int total = 0;
  for (int each = 0; each < 16; ++each) {
    AWAIT(number, inbox.receive(env));
    total += number.value();
  }
  const auto sender = inbox.sender();
  AWAIT(closed, inbox.receive(env));
  AWAIT(late, sender.send(env, 1));
  MUST(total == 136 && fails(closed, Errc::mailbox_closed) && fails(late, Errc::mailbox_closed));

  ServeOptions options;
  options.grace = 5s, options.connections_max = 8,
  options.handshake_timeout = options.close_timeout = 3s, options.linger = 1s;
  scope.spawn(serve_connections(
      env, env.network.listen(7000).value(),
      [&env](Stream stream) { return slow_session(env, std::move(stream)); }, options));
  std::vector<Stream> clients;
  for (const std::string_view line : {"work", "wait", ""}) {
    AWAIT(stream, env.network.connect("127.0.0.1", 7000));
    if (!line.empty()) co_await stream.value().write_line(line);
    clients.push_back(std::move(*stream));
  }
  co_await nap(env, 100ms);
  scope.cancel();
  AWAIT(idle, clients[2].read_line());
  AWAIT(told, clients[1].read_line());
  MUST(!idle && told == "last" && env.clock.now() - begin < 1s);
  AWAIT(finished, clients[0].read_line());
  AWAIT(orderly, close_gracefully(env.clock, std::move(clients[0]), 1s));
  MUST(finished == "last" && orderly);
  clients.clear();
  co_await scope.join();
}

// ---- TLS ----

struct Identities {
  tls::Identity expiring, renewed, app;
};
Task<void> describe(Stream stream) {
  const std::string line = tls::Tls::protocol(stream) + " " + tls::Tls::peer_names(stream).at(0);
  co_await stream.write_line(line);
}
Task<Result<std::string>> ask(Env& env, tls::Tls& secure) {
  AWAIT(plain, env.network.connect("127.0.0.1", 7000));
  AWAIT(stream, secure.connect(std::move(plain.value()), "n1"));
  if (!stream) co_return failure(stream.error());
  MUST((tls::Tls::peer_names(*stream) == std::vector<std::string>{"n1", "alias"}));
  AWAIT(line, stream->read_line());
  if (!line) co_return failure(line.error());
  co_return std::string(*line);
}

Task<void> secure(Env& env, Identities& all, std::function<void()> hang_up) {
  using Version = tls::Tls::Version;
  tls::Tls server(env, all.expiring, tls::Clients::certified,
                  {.min_version = Version::v1_3,
                   .cipher_suites = "TLS_AES_128_GCM_SHA256",
                   .protocols = {"h2", "http/1.1"},
                   .close_timeout = 5s,
                   .linger = 1s,
                   .closing_max = 16});
  tls::Tls modern(env, all.app, tls::Clients::anyone, {.protocols = {"http/1.1", "h2"}});
  tls::Tls old(env, all.app, tls::Clients::anyone,
               {.max_version = Version::v1_2, .ciphers = "ECDHE+AESGCM"});
  tls::Tls foreign(env, all.app, tls::Clients::anyone, {.protocols = {"other"}});
  ServeOptions options;
  options.wrap = server.acceptor();
  ReloadSignal reloads(env);
  Scope scope(env.executor);
  scope.spawn(server.replace_on_reload([&all] { return all.renewed; }));
  scope.spawn(serve_connections(env, env.network.listen(7000).value(), &describe, options));
  AWAIT(first, ask(env, modern));
  AWAIT(too_old, ask(env, old));
  AWAIT(unknown, ask(env, foreign));
  MUST(first == "h2 app" && !too_old && !unknown);
  co_await nap(env, 6s);
  AWAIT(expired, ask(env, modern));
  MUST(!expired && tls::is_tls_error(expired.error()));
  hang_up();
  AWAIT(signaled, reloads.wait());
  co_await nap(env, 1s);
  AWAIT(again, ask(env, modern));
  AWAIT(flushed, modern.flush());
  MUST(signaled && again == "h2 app" && flushed);
  co_await finish(scope);
}

// ---- sets of peers ----

Task<void> greet(std::string own, std::set<std::string>& greeted, const HostPort& address,
                 rpc::Peer& peer) {
  const Who who;
  AWAIT(name, peer.insist(who, 5s));
  if (name == own) greeted.insert(own + ">" + address.host);
}
Task<void> member(Env& env, std::string name, tls::Identity identity,
                  std::set<std::string>& greeted) {
  ReloadSignal reloads(env);
  tls::Tls secure(env, identity, tls::Clients::members);
  PeerOptions options = parse_peer_options(
      "[discovery]\nbind_host = '0.0.0.0'\nbind_port = 7000\nhosts = ['n1:7000', 'n2:7000', "
      "'n3:7000']\n"
      "groups = []\n[timing]\nlookup_interval = '5s'\n[application]\nkey = 1\n",
      "config.toml");
  MUST(options.lookup_interval == 5s && options.discovery.hosts.size() == 3);
  options.wrap = secure.peer_connector();
  rpc::PeerSet peers(env, options, {.silence_timeout = 5s});
  AWAIT(listener, peers.listen());
  if (!listener) co_return;
  rpc::Server server(env, secure.acceptor());
  add_handlers(env, server);
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(*listener), 200ms));
  scope.spawn(peers.run(std::bind_front(&greet, name, std::ref(greeted))));
  co_await scope.join();
}

Task<void> listen_only(Stream stream) { co_await stream.read_line(); }
Task<void> hold(const HostPort& /*peer*/, Stream& stream) { co_await stream.read_line(); }
Task<void> until_connected(BasicPeerSet& peers, std::size_t count) {
  while (peers.connected().size() != count) {
    AWAIT(changed, peers.changed());
    MUST(changed);
  }
}
Task<void> plain_peers(Env& env) {
  PeerOptions options(7001, {{"self", 7001}});
  options.groups = {{"pool", 7000}};
  PeerSet peers(env, options);
  AWAIT(listener, peers.listen());
  int joins = 0, losses = 0;
  peers.on_change([&](const HostPort&, bool has_joined) { ++(has_joined ? joins : losses); });
  Scope scope(env.executor);
  scope.spawn(peers.run(&hold));
  co_await until_connected(peers, 2);
  const HostPort extra("c", 7000);
  MUST(listener && peers.add(extra) && !peers.add(extra) && peers.hosts().size() == 2);
  co_await until_connected(peers, 3);
  peers.set_hosts({});
  co_await until_connected(peers, 2);
  MetricsWriter metrics;
  peers.write_metrics(metrics);
  MUST(!peers.remove(extra) && joins == 3 && losses == 1);
  for (const char* line :
       {"\npeers_connected 2\n", "\npeer_joins_total 3\n", "\npeer_losses_total 1\n"})
    MUST(metrics.text().contains(line));
  co_await finish(scope);
}

// ---- the worlds ----

Task<void> once(Env& env, std::function<Task<void>(Env&)> steps, bool& is_done) {
  co_await steps(env);
  is_done = true;
  co_await nap(env, 1h);
}
ProcessId add_steps(Simulation& simulation, const std::function<Task<void>(Env&)>& steps) {
  bool& is_done = simulation.keep<bool>(false);
  simulation.eventually("done", 30s, [&is_done] { return is_done; });
  return simulation.add_node(simulation.add_host("self"), "self",
                             [steps, &is_done](Env& env) { return once(env, steps, is_done); });
}

void build(std::string_view part, Simulation& simulation) {
  if (part == "streams") add_steps(simulation, &streams);
  if (part == "parts") simulation.set_workers(16, 1ms), add_steps(simulation, &parts);
  if (part == "tls") {
    auto& all = simulation.keep<Identities>(Identities{
        tls::simulated_certificate(simulation, {.names = {"n1", "alias"}, .valid_until = 5s}),
        tls::simulated(simulation, {"n1", "alias"}),
        tls::simulated_certificate(simulation, {.names = {"app"}, .is_client = true})});
    auto& node = simulation.keep<ProcessId>();
    node = add_steps(simulation, [&](Env& env) {
      return secure(env, all, [&] { simulation.world().reload(node); });
    });
  }
  if (part == "groups") {
    std::vector<HostId> hosts;
    for (const char* name : {"a", "b", "c"}) {
      hosts.push_back(simulation.add_host(name));
      simulation.add_node(hosts.back(), name, [](Env& env) {
        return serve_connections(env, Endpoint(Address(), 7000), &listen_only);
      });
    }
    simulation.world().add_name("pool", {hosts[0], hosts[1]});
    add_steps(simulation, &plain_peers);
  }
  if (part == "peers") {
    auto& greeted = simulation.keep<std::set<std::string>>();
    std::vector<ProcessId> nodes;
    for (const std::string name : {"n1", "n2", "n3"}) {
      nodes.push_back(
          simulation.add_node(simulation.add_host(name), name,
                              [name, own = tls::simulated(simulation, name), &greeted](Env& env) {
                                return member(env, name, own, greeted);
                              }));
    }
    simulation.add_reloads(nodes[0]);
    simulation.peers_meet_again(120s, nodes);
    simulation.eventually("all have greeted each other", 120s,
                          [&greeted] { return greeted.size() == 6; });
  }
}

// ---- for real ----

Task<void> serve_for_real(Env& env) {
  ReloadSignal reloads(env);
  Inbox<int> inbox(1);
  std::jthread other([sender = inbox.sender()] {
    static_cast<void>(sender.send_blocking(1) && sender.send_blocking(2));
  });
  AWAIT(one, inbox.receive(env));
  AWAIT(two, inbox.receive(env));
  MUST(one == 1 && two == 2 && read_peer_options("peers.toml").groups.size() == 1);
  rpc::Server server(env);
  add_handlers(env, server);
  std::uint64_t reloaded = 0;
  DurationHistogram times;
  times.add(2ms, 3);
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  // The same port on another address of the loopback is almost certainly free.
  const Endpoint of_metrics(Address::v4(127, 0, 0, 2), listener.local_endpoint().port);
  Scope scope(env.executor);
  scope.spawn(serve_metrics(env, of_metrics, [&](MetricsWriter& metrics) {
    metrics.number("reloads_total", "Reloads.", reloaded, {{"why", "a \"signal\""}});
    metrics.flag("is_up", "Always.", true);
    metrics.histogram("job_seconds", "Jobs.", times);
    rpc::write_metrics(metrics, server);
  }));
  scope.spawn(server.run(std::move(listener), 10s));
  std::cout << of_metrics.port << '\n' << std::flush;
  for (;; ++reloaded) {
    AWAIT(signaled, reloads.wait());
    if (!signaled) break;
    std::cout << "reloaded\n" << std::flush;
  }
  co_await finish(scope);
}

// `is_old`: the server has no streams.
Task<void> call_for_real(Env& env, std::uint16_t port, bool is_old) {
  rpc::Peer peer(env, HostPort("127.0.0.1", port));
  Scope scope(env.executor);
  scope.spawn(peer.run());
  rpc::ClientStream stream(peer, Sum{5}, 60s);
  co_await stream.send(7);
  stream.finish();
  AWAIT(first, stream.receive());
  AWAIT(second, stream.receive());
  AWAIT(end, stream.receive());
  MUST(is_old ? fails(end, rpc::StreamError::streams_not_supported) &&
                    !rpc::may_have_been_executed(end.error())
              : first == 12 && second == 1000 && fails(end, rpc::StreamError::drained));
  co_await finish(scope);
}

int main(int argc, char** argv) {
  const std::string_view mode = argc > 1 ? argv[1] : "";
  if (mode != "serve" && !mode.starts_with("call"))
    return sim::run(argc, argv,
                    [](Simulation& simulation) { build(secure_getenv("PART"), simulation); });
  const auto port = static_cast<std::uint16_t>(argc > 2 ? std::stoi(argv[2]) : 0);
  hold_signals();
  RealWorld world{RealOptions()};
  [[maybe_unused]] const std::tuple names(&RealWorld::reload, &rpc::PeerSet::find,
                                          FaultSet::Family::failed_syncs,
                                          &WorldOptions::longest_job);
  world.start(0, [=](Env& env) {
    return mode == "serve" ? serve_for_real(env) : call_for_real(env, port, mode == "call-old");
  });
  world.run();
}
