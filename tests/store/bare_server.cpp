// Serves a keyspace without replication, for tests and to compare its speed with that of Redis:
//
//   store_bare_server 7000 &                      [port [connections_max [password]]]
//   redis-benchmark -p 7000 -t set,get -c 64 -d 100

#include <fmt/format.h>

#include <cstdlib>
#include <system_error>

#include "bare_database.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/node/store/client_port.hpp"

int main(int argc, char** argv) {
  using namespace piccolo;
  hold_signals();
  const auto port = static_cast<std::uint16_t>(argc > 1 ? std::atoi(argv[1]) : 7000);
  store::ClientOptions options;
  if (argc > 2) options.connections_max = static_cast<std::uint32_t>(std::atoi(argv[2]));
  if (argc > 3) options.password = argv[3];
  RealWorld world{RealOptions()};
  test::BareDatabase database;
  world.start(0, [&](Env& env) {
    database.clock = &env.clock;
    auto listener = env.network.listen(Endpoint(Address::loopback(Address::Family::v4), port));
    if (!listener) throw std::system_error(listener.error());
    fmt::print("{}\n", listener->local_endpoint().port);
    std::fflush(stdout);
    return store::serve_clients(env, std::move(*listener), database, options);
  });
  world.run();
}
