// Code that the guides on servers, TLS and peers quote. `snippets inbox` runs on the real loop. Any
// other command line is that of a world, in which two nodes reach each other over TLS.

#include <piccolo/piccolo.hpp>
#include <piccolo/real.hpp>
#include <piccolo/rpc.hpp>
#include <piccolo/testing.hpp>
#include <piccolo/tls.hpp>
#include <set>
#include <thread>

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

using Names = std::set<std::string>;

struct Who {
  static constexpr std::string_view name = "Who";
  using Reply = std::string;  // the name in the caller's certificate
  auto fields() { return std::tie(); }
};

Task<void> greet(Names& names, const HostPort& /*address*/, rpc::Peer& peer) {
  const Who who;
  const Result<std::string> name = co_await peer.call_with_retries(who, 5s);
  if (name) names.insert("RPC from " + *name);
}

Task<void> member(Env& env, tls::Identity identity, Names& names) {
  tls::Tls secure(env, identity, tls::Clients::members);
  PeerOptions options(7001, {{"n1", 7001}, {"n2", 7001}});
  options.wrap = secure.peer_connector();
  rpc::PeerSet peers(env, options);
  Result<Listener> listener = co_await peers.listen();
  if (!listener) co_return;
  rpc::Server server(env, secure.acceptor());
  server.on<Who>(
      [](const Who&, const rpc::Caller& caller) { return tls::peer_name(*caller.stream); });
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(*listener), 200ms));
  scope.spawn(peers.run(std::bind_front(&greet, std::ref(names))));
  co_await scope.join();
}

Task<void> describe(Stream stream) {
  const std::string line = "a stream from " + tls::peer_name(stream);
  co_await stream.write_line(line);
}

Task<void> ask_own_server(Env& env, tls::Identity identity, Names& names) {
  tls::Tls server(env, identity, tls::Clients::certified);
  ServeOptions options;
  options.wrap = server.acceptor();
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, env.network.listen(7000).value(), &describe, options));
  Result<Stream> plain = co_await env.network.connect("127.0.0.1", 7000);
  Result<Stream> stream = co_await server.connect(std::move(plain.value()), "n3");
  const auto line = co_await stream.value().read_line();
  names.emplace(line.value());
  co_await scope.join();
}

void build(sim::Simulation& sim) {
  auto& names = sim.keep<Names>();
  for (const std::string name : {"n1", "n2", "n3"}) {
    const auto node = name == "n3" ? &ask_own_server : &member;
    sim.add_node(sim.add_host(name), name,
                 [node, own = tls::simulated(sim, name), &names](Env& env) {
                   return node(env, own, names);
                 });
  }
  sim.eventually("each server knows its caller", 60s, [&names] {
    return names == Names{"RPC from n1", "RPC from n2", "a stream from n3"};
  });
}

Task<void> receive_from_thread(Env& env, bool& has_both) {
  Inbox<int> inbox(1);
  std::jthread other([sender = inbox.sender()] {
    static_cast<void>(sender.send_blocking(1) && sender.send_blocking(2));
  });
  const Result<int> first = co_await inbox.receive(env);
  const Result<int> second = co_await inbox.receive(env);
  has_both = first == 1 && second == 2;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2 || std::string_view(argv[1]) != "inbox") return sim::run(argc, argv, &build);
  bool has_both = false;
  RealWorld world{RealOptions()};
  world.start(0, [&has_both](Env& env) { return receive_from_thread(env, has_both); });
  world.run();
  return has_both ? 0 : 1;
}
