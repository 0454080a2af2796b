// Names and addresses.

#include <netdb.h>

#include <algorithm>

#include "talk.hpp"
#include "worlds.hpp"

namespace piccolo::conformance {
namespace {

Task<void> resolves_localhost(Env& env) {
  const auto found = co_await env.network.resolve("localhost", 4711);
  CHECK(outcome(found) == "ok");
  if (!found) co_return;
  CHECK(!found->empty());
  CHECK(std::find(found->begin(), found->end(), loopback(4711)) != found->end());
  for (const Endpoint& each : *found) {
    CHECK(each.address.is_loopback());
    CHECK(each.port == 4711);
  }
}

CONFORMANCE("localhost resolves to the loopback with the requested port") {
  run(backend, [](Env& env) { return resolves_localhost(env); });
}

Task<void> resolves_literals(Env& env) {
  for (const char* const literal : {"127.0.0.1", "::1", "10.1.2.3", "2001:db8::5"}) {
    const auto found = co_await env.network.resolve(literal, 80);
    CHECK(outcome(found) == "ok");
    if (!found) co_return;
    CHECK(*found == std::vector<Endpoint>(1, Endpoint(*Address::parse(literal), 80)));
  }
}

CONFORMANCE("an address resolves to itself") {
  run(backend, [](Env& env) { return resolves_literals(env); });
}

Task<void> resolves_one_family(Env& env) {
  for (const char* const host : {"localhost", "127.0.0.1"}) {
    const auto found = co_await env.network.resolve_family(host, 80, Address::Family::v4);
    CHECK(found.value_or(std::vector<Endpoint>()) == std::vector<Endpoint>(1, loopback(80)));
  }
  const auto other = co_await env.network.resolve_family("127.0.0.1", 80, Address::Family::v6);
  CHECK(outcome(other) == "host_not_found");
}

CONFORMANCE("a lookup of one family has only its addresses") {
  run(backend, [](Env& env) { return resolves_one_family(env); });
}

const std::string unknown = "no-such-host.invalid";

Task<void> resolves_nothing(Env& env) {
  const auto found = co_await env.network.resolve(unknown, 80);
  CHECK(outcome(found) == "host_not_found");
}

TEST_CASE("sim: an unknown name fails with host_not_found") {
  run(Backend::sim, [](Env& env) { return resolves_nothing(env); });
}

// No "netns: ...": a name server cannot be reached from a namespace.
TEST_CASE("real: an unknown name fails with host_not_found") {
  if (::getaddrinfo(unknown.c_str(), nullptr, nullptr, nullptr) == EAI_AGAIN) {
    return test::skip("no name server answers");
  }
  run(Backend::real, [](Env& env) { return resolves_nothing(env); });
}

}  // namespace
}  // namespace piccolo::conformance
