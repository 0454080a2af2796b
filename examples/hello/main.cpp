// A server and a client that greet each other every second. `hello real` runs both on the loopback
// of this machine, and `hello sim --seeds 1..100` runs them in the simulator with all faults.

#include "piccolo/real.hpp"
#include "piccolo/testing.hpp"

using namespace piccolo;
using namespace std::chrono_literals;
constexpr std::uint16_t port = 7000;

// Both ends of a connection do this until it fails or they are asked to stop.
Task<void> talk(Env& env, Stream stream, int& hellos) {
  for (;;) {
    const auto said = co_await with_timeout(env.clock, 5s, stream.write_line("hello"));
    if (!said) co_return;
    const auto heard = co_await with_timeout(env.clock, 5s, stream.read_line());
    if (!heard) co_return;
    const Duration now = env.clock.wall_now().time_since_epoch();
    env.log.info("Hello number {} at {}", ++hellos, in_words(now));
    const auto slept = co_await env.clock.sleep_for(1s);
    if (!slept) co_return;
  }
}

Task<void> server(Env& env) {
  int hellos = 0;
  const auto greet = [&](Stream stream) { return talk(env, std::move(stream), hellos); };
  co_await serve_connections(env, Endpoint(Address(), port), greet);
}

Task<void> client(Env& env, std::string host, int& hellos) {
  for (;;) {
    auto stream = co_await with_timeout(env.clock, 5s, env.network.connect(host, port));
    if (stream) co_await talk(env, std::move(*stream), hellos);
    const auto slept = co_await env.clock.sleep_for(env.random.between(500ms, 1s));
    if (!slept) co_return;
  }
}

void build(sim::Simulation& sim) {
  auto& hellos = sim.keep<int>(0);
  sim.add_node(sim.add_host("server"), "server", &server);
  sim.add_client("client", [&hellos](Env& env) { return client(env, "server", hellos); });
  sim.at_heal([&hellos] { hellos = 0; });
  sim.eventually("the client hears hello", 30s, [&hellos] { return hellos > 0; });
}

int main(int argc, char** argv) {
  if (argc != 2 || std::string_view(argv[1]) != "real") return sim::run(argc, argv, build);
  int hellos = 0;
  hold_signals();  // for the world, which then ends in an orderly way
  RealWorld world{RealOptions()};
  world.start(0, &server);
  world.start(0, [&hellos](Env& env) { return client(env, "127.0.0.1", hellos); });
  world.run();
}
