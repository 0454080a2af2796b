// A cluster only gets messages that `echo_time` lets pass within the time-out. If that estimate is
// too low, a correct node fails `reconnect`.

#include <algorithm>
#include <array>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/world/cluster.hpp"
#include "piccolo/sim/detail/link_time.hpp"
#include "piccolo/sim/detail/network_shape.hpp"
#include "piccolo/sim/run_world.hpp"
#include "run_to_end.hpp"

namespace piccolo::test {
namespace {

constexpr std::uint16_t echo_port = 7;

Task<void> echo_once(Env& env) {
  auto listener = env.network.listen(Endpoint(Address(), echo_port));
  auto stream = co_await listener->accept();
  std::vector<std::byte> buffer(LimitsConfig().buffer_bytes);
  for (;;) {
    const auto got = co_await stream->read_some(buffer);
    if (!got || *got == 0) co_return;
    const auto bytes = std::span<const std::byte>(buffer).first(*got);
    co_await write_all(*stream, bytes);
  }
}

Task<void> send_message(Stream* stream, std::uint32_t bytes) {
  const std::vector<std::byte> message(bytes);
  co_await write_all(*stream, message);
}

Task<void> time_echo(Env& env, Endpoint server, std::uint32_t bytes, Duration* took) {
  auto stream = co_await env.network.connect(server);
  const TimePoint start = env.clock.now();
  Scope scope(env.executor);
  scope.spawn(send_message(&stream.value(), bytes));
  std::vector<std::byte> echo(bytes);
  const auto read = co_await read_exactly(*stream, echo);
  if (read) *took = env.clock.now() - start;
  co_await scope.join();
}

// The slowest of two exchanges in opposite directions, between kernels that the seed selects.
Duration measured_echo_time(const LinkOptions& link, std::uint32_t bytes, std::uint64_t seed) {
  std::array took{Duration::max(), Duration::max()};
  WorldOptions options;
  options.link = link;
  World world(seed, options);
  for (const char* const name : {"a", "b"}) {
    const HostId host = world.add_host(name);
    world.set_tcp(host, sim::draw_tcp(Random(seed).child(name)));
    world.start(world.add_process(host, "server", echo_once));
  }
  world.run_until_idle();
  for (const HostId host : {0U, 1U}) {
    const Endpoint server(world.host_address(1 - host), echo_port);
    world.start(world.add_process(host, "client", [&took, host, server, bytes](Env& env) {
      return time_echo(env, server, bytes, &took[host]);
    }));
  }
  REQUIRE(run_to_end(world) == "");
  return std::max(took[0], took[1]);
}

TEST_CASE("no echo takes longer than its estimate, for the links and kernels that seeds select") {
  const Duration longest_timeout = TimingConfig().reply_timeout;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const std::array links{sim::draw_link(Random(seed))};
    for (const std::uint32_t bytes : {1500U, 20'000U, 200'000U}) {
      const Duration estimate = sim::echo_time(links, bytes);
      // A single loss can delay a short message by more, but the node then tries again.
      if (estimate >= longest_timeout || (bytes == 1500 && links[0].loss_ppm > 0)) continue;
      INFO("seed " << seed << ", " << bytes << " bytes");
      CHECK(measured_echo_time(links[0], bytes, seed) <= estimate);
    }
  }
}

TEST_CASE("a correct node passes the seeds with small buffers on slow links") {
  const sim::WorldDescription world = sim::cluster_world();
  for (const std::uint64_t seed : {34'755U, 65'169U, 92'369U, 143'282U}) {
    INFO("seed " << seed);
    CHECK_FALSE(sim::run_world(world, sim::Scenario(world), seed).violation.has_value());
  }
}

}  // namespace
}  // namespace piccolo::test
