// Connecting: refusal, endpoints and IPv6.

#include "piccolo/core/stream_io.hpp"
#include "talk.hpp"
#include "worlds.hpp"

namespace piccolo::conformance {
namespace {

constexpr Address::Family v4 = Address::Family::v4;
constexpr Address::Family v6 = Address::Family::v6;

Endpoint free_endpoint(Env& env) { return listen_or_throw(env, loopback(0)).local_endpoint(); }

Task<void> is_refused(Env& env) {
  const auto stream = co_await env.network.connect(free_endpoint(env));
  CHECK(outcome(stream) == "connection_refused");
}

CONFORMANCE("connect to a port without a listener fails with connection_refused") {
  run(backend, [](Env& env) { return is_refused(env); });
}

Task<void> never_meets_itself(Env& env) {
  const Endpoint nobody = free_endpoint(env);
  for (int count = 0; count < 2000; ++count) {
    const auto stream = co_await env.network.connect(nobody);
    REQUIRE(outcome(stream) == "connection_refused");
  }
}

CONFORMANCE("a socket never connects to itself, whatever its local port") {
  run(backend, [](Env& env) { return never_meets_itself(env); });
}

Task<void> mirrors(Env& env) {
  Listener listener = listen_or_throw(env, loopback(0));
  const Stream client = co_await connect_or_throw(env, listener.local_endpoint());
  const Stream server = co_await accept_or_throw(&listener);
  CHECK(client.remote_endpoint() == listener.local_endpoint());
  CHECK(server.local_endpoint() == listener.local_endpoint());
  CHECK(client.local_endpoint() == server.remote_endpoint());
  CHECK(client.local_endpoint().address == Address::loopback(v4));
  CHECK(client.local_endpoint().port >= 1024);
}

CONFORMANCE("both ends of a stream report the same two endpoints") {
  run(backend, [](Env& env) { return mirrors(env); });
}

Task<void> reaches_any(Env& env, Address::Family family) {
  Listener listener = listen_or_throw(env, loopback(0, family));
  const Endpoint at = listener.local_endpoint();
  const Stream client = co_await connect_or_throw(env, Endpoint(Address::any(family), at.port));
  CHECK(client.remote_endpoint() == at);
  const Stream server = co_await accept_or_throw(&listener);
  CHECK(server.remote_endpoint() == client.local_endpoint());
}

CONFORMANCE("connect to 0.0.0.0 reaches the loopback") {
  run(backend, [](Env& env) { return reaches_any(env, v4); });
}

CONFORMANCE("connect to another loopback address uses 127.0.0.1 as its source") {
  run(backend, [](Env& env) -> Task<void> {
    Listener listener = listen_or_throw(env, Endpoint(Address::any(v4), 0));
    const Endpoint to(Address::v4(127, 3, 2, 1), listener.local_endpoint().port);
    const Stream client = co_await connect_or_throw(env, to);
    const Stream server = co_await accept_or_throw(&listener);
    CHECK(server.local_endpoint() == to);
    CHECK(server.remote_endpoint().address == Address::loopback(v4));
  });
}

Task<void> meets_over_v6(Env& env, Address listens_at, Address connects_to, Address seen) {
  Listener waiting = listen_or_throw(env, Endpoint(listens_at, 0));
  const Endpoint to(connects_to, waiting.local_endpoint().port);
  Stream client = co_await connect_or_throw(env, to);
  Stream server = co_await accept_or_throw(&waiting);
  CHECK(client.remote_endpoint() == Endpoint(seen, to.port));
  CHECK(client.local_endpoint().address == seen);
  CHECK(server.local_endpoint() == Endpoint(seen, to.port));
  CHECK(server.remote_endpoint() == client.local_endpoint());
  const std::string sent = co_await write(&client, "six");
  CHECK(sent == "3");
  const std::string got = co_await read(&server);
  CHECK(got == "[six]");
}

CONFORMANCE("IPv6 works over the loopback") {
  if (skip_without_ipv6(backend)) return;
  run(backend, [](Env& env) {
    return meets_over_v6(env, Address::loopback(v6), Address::loopback(v6), Address::loopback(v6));
  });
}

Task<void> misses_by_family(Env& env, Address listens_at, Address connects_to) {
  const Listener listener = listen_or_throw(env, Endpoint(listens_at, 0));
  const Endpoint to(connects_to, listener.local_endpoint().port);
  const auto stream = co_await env.network.connect(to);
  CHECK(outcome(stream) == "connection_refused");
}

CONFORMANCE("connect fails if the listener has the other address family") {
  if (skip_without_ipv6(backend)) return;
  run(backend,
      [](Env& env) { return misses_by_family(env, Address::loopback(v4), Address::loopback(v6)); });
  run(backend,
      [](Env& env) { return misses_by_family(env, Address::any(v4), Address::loopback(v6)); });
  run(backend,
      [](Env& env) { return misses_by_family(env, Address::loopback(v6), Address::loopback(v4)); });
}

CONFORMANCE("connect to :: reaches the loopback") {
  if (skip_without_ipv6(backend)) return;
  run(backend, [](Env& env) {
    return meets_over_v6(env, Address::loopback(v6), Address::any(v6), Address::loopback(v6));
  });
}

CONFORMANCE("a listener on :: sees an IPv4 client with its IPv4 address") {
  if (skip_without_ipv6(backend)) return;
  run(backend, [](Env& env) {
    return meets_over_v6(env, Address::any(v6), Address::loopback(v4), Address::loopback(v4));
  });
}

CONFORMANCE("connect to an IPv4-mapped IPv6 address uses IPv4") {
  run(backend, [](Env& env) {
    const auto mapped = Address::parse("::ffff:127.0.0.1");
    return meets_over_v6(env, Address::loopback(v4), *mapped, Address::loopback(v4));
  });
}

Task<void> is_unreachable(Env& env, Address to) {
  const auto stream = co_await env.network.connect(Endpoint(to, 9));
  CHECK(outcome(stream) == "network_unreachable");
}

CONFORMANCE("connect to a broadcast or multicast address fails with network_unreachable") {
  run(backend, [](Env& env) { return is_unreachable(env, Address::v4(255, 255, 255, 255)); });
  run(backend, [](Env& env) { return is_unreachable(env, Address::v4(224, 0, 0, 1)); });
}

}  // namespace
}  // namespace piccolo::conformance
