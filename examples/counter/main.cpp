// A server that counts messages, a client that counts, too, and the conditions for both.

#include "piccolo/testing.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

constexpr std::uint16_t port = 7000;

struct Counts {
  std::uint64_t sent = 0;
  std::uint64_t counted = 0;
  std::uint64_t confirmed = 0;
  WallTime last_counted{};  // by the server's clock, for humans
};

Task<void> serve(Env& env, Stream stream, Counts& counts) {
  for (;;) {
    const auto token = co_await with_timeout(env.clock, 30s, stream.read_message());
    if (!token) co_return;
    ++counts.counted;
    counts.last_counted = env.clock.wall_now();
    const auto answered = co_await with_timeout(env.clock, 5s, stream.write_message(*token));
    if (!answered) co_return;
  }
}

Task<void> server(Env& env, Counts& counts) {
  const auto count = [&](Stream stream) { return serve(env, std::move(stream), counts); };
  co_await serve_connections(env, Endpoint(Address(), port), count);
}

Task<void> talk(Env& env, Stream stream, Counts& counts) {
  for (;;) {
    const std::string token = fmt::format("token {}", ++counts.sent);
    const auto sent = co_await with_timeout(env.clock, 5s, stream.write_message(token));
    if (!sent) co_return;
    const auto got = co_await with_timeout(env.clock, 5s, stream.read_message());
    if (!got) co_return;
    ++counts.confirmed;
    const auto slept = co_await env.clock.sleep_for(100ms);
    if (!slept) co_return;
  }
}

Task<void> client(Env& env, Counts& counts) {
  for (;;) {
    auto stream = co_await with_timeout(env.clock, 5s, env.network.connect("server", port));
    if (stream) co_await talk(env, std::move(*stream), counts);
    const auto slept = co_await env.clock.sleep_for(1s);
    if (!slept) co_return;
  }
}

void build(sim::Simulation& sim) {
  auto& counts = sim.keep<Counts>();
  const HostId host = sim.add_host("server");
  sim.add_node(host, "server", [&counts](Env& env) { return server(env, counts); });
  for (int number = 1; number <= sim.parameters().count("clients"); ++number) {
    sim.add_client("c" + std::to_string(number),
                   [&counts](Env& env) { return client(env, counts); });
  }
  sim.always(
      "nothing is invented",
      [&counts] { return counts.confirmed <= counts.counted && counts.counted <= counts.sent; },
      [&counts] {
        return fmt::format("{} sent, {} counted, {} confirmed", counts.sent, counts.counted,
                           counts.confirmed);
      });
  auto& at_heal = sim.keep<std::uint64_t>(0);
  sim.at_heal([&counts, &at_heal] { at_heal = counts.confirmed; });
  sim.eventually("progress", 20s, [&counts, &at_heal] { return counts.confirmed > at_heal; });
  sim.sometimes("a token is lost", [&counts] { return counts.sent > counts.confirmed + 10; });
  sim.counter("tokens confirmed", [&counts] { return counts.confirmed; });
  sim.describe_messages([](std::string_view bytes) { return std::string(bytes.substr(4)); });
}

}  // namespace

int main(int argc, char** argv) {
  sim::WorldDescription world;
  world.name = "counter";
  world.about = "a counting server, and clients that check its answers";
  world.parameters = {sim::Parameter::count("clients", "Clients", 2, 1, 10)};
  world.build = &build;
  return sim::run(argc, argv, world);
}
