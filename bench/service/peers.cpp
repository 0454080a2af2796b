// `service_peers PORT COUNT` prints the heap bytes for each peer of an `rpc::PeerSet`, once all
// have joined. The peers are addresses of the loopback, which `service_peers 0 COUNT` serves.

#include <iostream>

#include "../memory/heap.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/rpc/peer_set.hpp"
#include "piccolo/rpc/server.hpp"
#include "roles.hpp"

namespace piccolo::bench {
namespace {

Address nth_loopback(std::size_t number) {
  return Address::v4(127, 1, static_cast<std::uint8_t>(number / 250),
                     static_cast<std::uint8_t>(number % 250 + 1));
}

Task<void> serve_one(Env& env, Listener listener) {
  rpc::Server server(env);
  co_await server.run(std::move(listener), Duration(0));
}

Task<void> serve(Env& env, std::size_t count) {
  Scope scope(env.executor);
  std::uint16_t port = 0;
  for (std::size_t each = 0; each < count; ++each) {
    Listener listener = env.network.listen(Endpoint(nth_loopback(each), port)).value();
    port = listener.local_endpoint().port;
    scope.spawn(serve_one(env, std::move(listener)));
  }
  announce(port);
  co_await scope.join();
}

Task<void> join_all(Env& env, std::uint16_t port, std::size_t count) {
  const std::size_t before = heap_now();
  rpc::PeerSet peers(env, PeerOptions());
  for (std::size_t each = 0; each < count; ++each)
    peers.add(HostPort(nth_loopback(each).to_string(), port));
  Scope scope(env.executor);
  scope.spawn(peers.run());
  for (Result<void> waited; waited && peers.connected().size() < count;)
    waited = co_await peers.changed();
  std::cout << (heap_now() - before) / count << '\n';
  scope.cancel();
  co_await scope.join();
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) try {
  using namespace piccolo;
  const std::vector<std::string> words(argv, argv + argc);
  const auto port = static_cast<std::uint16_t>(std::stoi(words.at(1)));
  const std::size_t count = std::stoul(words.at(2));
  RealOptions options;
  options.log_level = LogLevel::error;
  RealWorld world(options);
  world.start(0, [=](Env& env) {
    return port == 0 ? bench::serve(env, count) : bench::join_all(env, port, count);
  });
  world.run();
} catch (const std::exception& error) {
  std::cerr << "service_peers: " << error.what() << "\n";
  return 1;
}
