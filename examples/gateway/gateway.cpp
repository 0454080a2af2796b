#include "gateway.hpp"

#include "piccolo/rpc.hpp"
#include "web.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

// Two nodes tell each other whom they know.
struct Meet {
  static constexpr std::string_view name = "Meet";
  using Reply = Meet;
  std::vector<std::pair<std::string, std::uint16_t>> hosts;
  auto fields() { return std::tie(hosts); }
};

struct Follow {
  static constexpr std::string_view name = "Follow";
  using ServerMessage = Value;
  static auto fields() { return std::tie(); }
};

// Adds their hosts, and returns ours.
Meet meet(rpc::PeerSet& peers, const Meet& theirs) {
  for (const auto& [host, port] : theirs.hosts) peers.add(HostPort(host, port));
  Meet ours;
  for (const HostPort& each : peers.hosts()) ours.hosts.emplace_back(each.host, each.port);
  return ours;
}

Task<void> send_feed(Board& board, const Follow& /*request*/, rpc::ServerStream<Follow>& stream) {
  std::uint64_t after = 0;
  for (;;) {
    const Result<Value> value = co_await board.next_after(after);
    if (!value) co_return;
    const Result<void> sent = co_await stream.send(*value);
    if (!sent) co_return;
    after = value->change;
  }
}

// Each stream begins with the whole feed, because a name can lead to another node than before.
// Returns why it has ended.
Task<std::error_code> follow(Board& board, rpc::PeerSet& peers, rpc::Peer& peer) {
  rpc::ClientStream stream(peer, Follow());
  const Meet ours = meet(peers, Meet());
  const Result<Meet> theirs = co_await peer.call(ours, 10s);
  if (!theirs) co_return theirs.error();
  meet(peers, *theirs);
  for (;;) {
    const Result<Value> value = co_await stream.receive();
    if (!value) co_return value.error();
    board.merge(*value);
  }
}

Task<void> keep_following(Env& env, Board& board, rpc::PeerSet& peers, HostPort host,
                          rpc::Peer& peer) {
  for (;;) {
    const std::error_code why = co_await follow(board, peers, peer);
    const Result<void> slept = co_await env.clock.sleep_for(200ms);
    if (!slept) co_return;
    env.log.warn("Following [{}] again after {}", host, format_error(why));
  }
}

// Fails only if it is canceled.
Task<Result<void>> load(Env& env, Board& board) {
  for (;;) {
    const Result<void> loaded = co_await board.load();
    if (loaded) co_return loaded;
    const Result<void> slept = co_await env.clock.sleep_for(500ms);
    if (!slept) co_return slept;
    env.log.warn("Loading again after {}", format_error(loaded.error()));
  }
}

Task<void> serve(Env& env, const Settings& settings, std::optional<tls::Tls>& for_nodes,
                 std::optional<tls::Tls>& for_clients) {
  Board board(env, settings.bug);
  const Result<void> loaded = co_await load(env, board);
  if (!loaded) co_return;

  PeerOptions options = settings.peers;
  if (for_nodes) options.wrap = for_nodes->peer_connector();
  rpc::PeerSet peers(env, options);
  Result<Listener> listener = co_await peers.listen();
  if (!listener && is_canceled(listener.error())) co_return;
  if (!listener) throw std::system_error(listener.error(), "cannot listen");
  peers.add(HostPort(settings.own_host, listener->local_endpoint().port));

  rpc::Server server(env, for_nodes ? for_nodes->acceptor() : nullptr);
  server.on<Meet>(std::bind_front(&meet, std::ref(peers)));
  server.on_stream<Follow>(std::bind_front(&send_feed, std::ref(board)));
  ServeOptions web;
  if (for_clients) web.wrap = for_clients->acceptor();
  const auto write_metrics = [&](MetricsWriter& metrics) {
    metrics.number("topics", "Topics that are durable on this node.", board.topics());
    rpc::write_metrics(metrics, server);
    peers.write_metrics(metrics);
  };

  Scope tasks(env.executor);
  tasks.spawn(board.keep_saving());
  tasks.spawn(serve_web(env, settings.web, web, board));
  if (settings.metrics) tasks.spawn(serve_metrics(env, *settings.metrics, write_metrics));
  tasks.spawn(server.run(std::move(*listener), 500ms));
  tasks.spawn(peers.run([&](const HostPort& host, rpc::Peer& peer) {
    return keep_following(env, board, peers, host, peer);
  }));
  co_await tasks.join();
}

}  // namespace

Task<void> run_gateway(Env& env, const Settings& settings) {
  std::optional<tls::Tls> for_nodes;
  std::optional<tls::Tls> for_clients;
  Scope reloading(env.executor);
  if (settings.read_identity) {
    const tls::Identity identity = settings.read_identity();
    for_nodes.emplace(env, identity, tls::Clients::members);
    for_clients.emplace(env, identity, tls::Clients::anyone);
    reloading.spawn(for_nodes->replace_on_reload(settings.read_identity));
    reloading.spawn(for_clients->replace_on_reload(settings.read_identity));
  }
  co_await serve(env, settings, for_nodes, for_clients);
  co_await reloading.join();
}
