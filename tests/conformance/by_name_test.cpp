// `listen(port)` and `connect(name, port)`.

#include <string>

#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"
#include "talk.hpp"
#include "worlds.hpp"

namespace piccolo::conformance {
namespace {

Task<std::string> outcome_by_name(Env& env, std::string host, int port) {
  const auto stream = co_await env.network.connect(host, port);
  co_return outcome(stream);
}

Task<void> listens_on_all_addresses(Env& env, std::string host) {
  const Listener listener = env.network.listen(0).value();
  const int port = listener.local_endpoint().port;
  const std::string got = co_await outcome_by_name(env, host, port);
  CHECK(got == "ok");
  CHECK(outcome(env.network.listen(port)) == "address_in_use");
}

CONFORMANCE("a listener with only a port accepts IPv4") {
  run(backend, [](Env& env) { return listens_on_all_addresses(env, "127.0.0.1"); });
}

CONFORMANCE("a listener with only a port accepts IPv6") {
  if (skip_without_ipv6(backend)) return;
  run(backend, [](Env& env) { return listens_on_all_addresses(env, "::1"); });
}

// The first address of localhost is usually that of IPv6.
Task<void> tries_each_address(Env& env) {
  Listener listener = listen_or_throw(env, loopback(0));
  const Endpoint at = listener.local_endpoint();
  const auto stream = co_await env.network.connect("localhost", at.port);
  CHECK(stream.value().remote_endpoint() == at);
  listener.close();
  const std::string got = co_await outcome_by_name(env, "localhost", at.port);
  CHECK(got == "connection_refused");
}

CONFORMANCE("connecting by name tries each address") {
  run(backend, [](Env& env) { return tries_each_address(env); });
}

Task<void> refuses_wrong_ports(Env& env) {
  for (const int port : {-1, 65'536}) {
    CHECK(outcome(env.network.listen(port)) == "invalid_argument");
    const std::string got = co_await outcome_by_name(env, "localhost", port);
    CHECK(got == "invalid_argument");
  }
}

CONFORMANCE("a number that is no port is refused") {
  run(backend, [](Env& env) { return refuses_wrong_ports(env); });
}

Task<void> listen_for_a_minute(Env& env) {
  const auto listener = env.network.listen(7000);
  co_await env.clock.sleep_for(std::chrono::minutes(1));
}

Task<void> connect_within_a_second(Env& env, std::string host, std::string* result) {
  const auto stream =
      co_await with_timeout(env.clock, std::chrono::seconds(1), env.network.connect(host, 7000));
  *result = outcome(stream);
}

// The first address of the server never answers.
std::string past_a_dead_address(const std::string& name, bool has_power) {
  World world(1, WorldOptions());
  std::string result;
  const HostId server = world.add_host("server");
  world.start(world.add_process(server, "server", &listen_for_a_minute));
  world.start(world.add_process(world.add_host("client"), "client", [&](Env& env) {
    return connect_within_a_second(env, name, &result);
  }));
  const InjectedFault dead = world.inject(DeadAddress{server, false});
  if (!has_power) world.power_off(server);
  REQUIRE(test::run_to_end(world).empty());
  return result;
}

TEST_CASE("sim: connecting by name does not wait for a dead address") {
  CHECK(past_a_dead_address("server", true) == "ok");
  CHECK(past_a_dead_address("server", false) == "timed_out");
  CHECK(past_a_dead_address("nobody", true) == "host_not_found");
}

}  // namespace
}  // namespace piccolo::conformance
