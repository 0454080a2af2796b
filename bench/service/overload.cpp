// A server with a known capacity, and a load at a fixed rate. Both print a line for each request.
//
//   service_overload serve PORT offload|loop [TLS_DIRECTORY]
//   service_overload load PORT CALLS_PER_SECOND SECONDS [TLS_DIRECTORY]

#include <iostream>
#include <thread>

#include "piccolo/core/offload.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/rpc/rpc.hpp"
#include "piccolo/tls/tls.hpp"

namespace piccolo::bench {
namespace {

using namespace std::chrono_literals;
using Words = std::vector<std::string>;

// 200 calls in a second. The work sleeps, so the capacity does not depend on the machine.
constexpr Duration time_per_call = 5ms;
constexpr Duration call_timeout = 250ms;
constexpr std::size_t peer_count = 4;
constexpr std::size_t text_bytes_max = 60'000;

struct Work {
  static constexpr std::string_view name = "Work";
  using Reply = std::string;
  std::int64_t id = 0;
  std::string text;
  auto fields() { return std::tie(id, text); }
};

std::unique_ptr<tls::Tls> tls_of(Env& env, const Words& words, std::size_t index) {
  if (index >= words.size()) return nullptr;
  const std::string certificate = words[index] + "/crt";
  return std::make_unique<tls::Tls>(
      env, tls::read_identity(certificate, certificate, words[index] + "/key"),
      tls::Clients::anyone);
}

Task<Result<std::string>> execute(Env& env, bool offloads, const Work& request) {
  if (offloads) {
    const auto work = [] { std::this_thread::sleep_for(time_per_call * RealOptions().workers); };
    const Result<void> done = co_await offload(env, work);
    if (!done) co_return failure(done.error());
  } else {
    std::this_thread::sleep_for(time_per_call);
  }
  std::cout << request.id << '\n';
  co_return request.text;
}

Task<void> serve(Env& env, std::uint16_t port, const Words& words) {
  const auto tls = tls_of(env, words, 3);
  rpc::Server server(env, tls ? tls->acceptor() : nullptr,
                     {.memory_bytes_max = 16 << 20, .shed_load = true});
  server.on<Work>(std::bind_front(execute, std::ref(env), words.at(2) == "offload"));
  const Endpoint local(Address::v4(127, 0, 0, 1), port);
  co_await server.run(local, 30s);
}

Task<void> call(Env& env, rpc::Peer& peer, std::int64_t id) {
  const Work request{id,
                     std::string(env.random.between(0UZ, text_bytes_max), static_cast<char>(id))};
  const auto reply = co_await peer.call(request, call_timeout);
  std::cout << id << ' '
            << (!reply                   ? error_name(reply.error())
                : *reply == request.text ? "ok"
                                         : "wrong")
            << '\n';
}

Task<void> load(Env& env, std::uint16_t port, const Words& words) {
  const auto tls = tls_of(env, words, 4);
  std::vector<std::unique_ptr<rpc::Peer>> peers(peer_count);
  Scope running(env.executor);
  for (auto& each : peers) {
    each = std::make_unique<rpc::Peer>(env, HostPort("127.0.0.1", port),
                                       tls ? tls->connector("node") : nullptr);
    running.spawn(each->run());
  }
  const std::int64_t rate = std::stol(words.at(2));
  const TimePoint start = env.clock.now();
  Scope calls(env.executor);
  for (std::int64_t id = 0; id < rate * std::stol(words.at(3)); ++id) {
    co_await env.clock.sleep_until(start + Duration(1s) * id / rate);
    calls.spawn(call(env, *peers[static_cast<std::size_t>(id) % peer_count], id));
  }
  co_await calls.join();
  running.cancel();
  co_await running.join();
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) try {
  using namespace piccolo;
  const bench::Words words(argv + 1, argv + argc);
  const auto port = static_cast<std::uint16_t>(std::stoi(words.at(1)));
  hold_signals();
  RealWorld world{RealOptions()};
  world.start(0, [&](Env& env) {
    return (words[0] == "serve" ? bench::serve : bench::load)(env, port, words);
  });
  world.run();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
