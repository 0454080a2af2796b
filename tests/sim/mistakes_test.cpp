// Mistakes in a world that no invariant covers. Each one is a failure or a warning.

#include <array>
#include <span>

#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "property.hpp"
#include "toy.hpp"

namespace piccolo::test {
namespace {

std::string warnings_of(const Toy& toy) {
  std::string text;
  for (const sim::RunWarning& each : toy.run().totals.warnings) {
    if (each.kind != sim::RunWarning::Kind::guard_off) text += each.text + "\n";
  }
  return text;
}

Toy one_node(Task<void> (*program)(Env&)) {
  return Toy([program](Simulation& sim) { sim.add_node(sim.add_host("n1"), "n1", program); });
}

Task<void> reads(Stream* stream) {
  std::array<std::byte, 1> token{};
  const auto got = co_await stream->read_some(token);
  if (!got) co_return;
}

Task<void> reads_twice_at_once(Env& env) {
  auto listener = env.network.listen(Endpoint(Address::any(Address::Family::v4), 7));
  auto near = co_await env.network.connect(Endpoint(Address::loopback(Address::Family::v4), 7));
  auto far = co_await listener->accept();
  Scope scope(env.executor);
  scope.spawn(reads(&*near));
  scope.spawn(reads(&*near));
  co_await scope.join();
}

Task<void> forgets_to_join(Env& env) {
  const auto slept = co_await env.clock.sleep_for(milliseconds(10));
  if (!slept) co_return;
  Scope scope(env.executor);
  scope.spawn(idles(env));
}

Task<void> joins(Env& env) {
  Scope scope(env.executor);
  scope.spawn(idles(env));
  co_await scope.join();
}

Task<void> returns_at_once(Env&) { co_return; }

Task<void> sends(Env& env) {
  auto socket = env.network.bind_datagram(Endpoint(Address::any(Address::Family::v4), 7));
  const Endpoint self(Address::loopback(Address::Family::v4), 7);
  const std::span<const std::byte> nothing;
  const auto sent = co_await socket->send_to(nothing, self);
  if (sent) co_await idles(env);
}

Task<void> breaks_rule(Env& env, const char* rule) {
  co_await env.clock.sleep_for(std::chrono::milliseconds(1));
  throw RuleFailed(rule, "n1: the run did not end after this", "a cause");
}

}  // namespace

TEST_CASE("the origin and the process of a failure depend on no name and no text") {
  const char* const rule =
      GENERATE(as<const char*>(), "simulator limit", "endless", "crash", "exception", "assertion");
  const Toy toy([rule](Simulation& sim) {
    sim.add_node(sim.add_host("n1"), "n1", idles);
    sim.add_node(sim.add_host("n2"), "n2", [rule](Env& env) { return breaks_rule(env, rule); });
  });
  const auto run = toy.run();
  REQUIRE(run.violation);
  CHECK(run.violation->failure.origin == detail::FailureOrigin::check);
  CHECK(run.violation->failure.process == ProcessId{1});
}

TEST_CASE("two simultaneous reads of a stream are a failure that names both tasks") {
  const auto run = one_node(reads_twice_at_once).run();
  REQUIRE(run.violation);
  CHECK(run.violation->invariant == "misuse");
  const std::string& detail = run.violation->detail;
  CHECK_THAT(detail, contains_text("began a read while one by "));
  CHECK(detail.find("reads(") != detail.rfind("reads("));
}

TEST_CASE("a scope that is left without a join causes a warning") {
  CHECK_THAT(warnings_of(one_node(forgets_to_join)), contains_text("without `join`"));
  CHECK_THAT(warnings_of(one_node(joins)), !contains_text("without `join`"));
}

TEST_CASE("a world without nodes runs with any faults enabled") {
  const Toy clients([](Simulation& sim) { sim.add_client("c1", &idles); }, FaultSet::all());
  const Toy hosts([](Simulation& sim) { sim.add_host("h1"); }, FaultSet::all());
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CHECK(clients.verdict(seed) == "passed");
    CHECK(hosts.verdict(seed) == "passed");
  }
}

TEST_CASE("killing a process causes no warning about its scopes") {
  Toy toy = one_node(joins);
  toy.scenario.listed = std::vector{ListedFault{"here", "100ms kill n1, restart in 100ms"}};
  CHECK_THAT(warnings_of(toy), !contains_text("without `join`"));
}

TEST_CASE("a node that ends at once and a world without packets cause warnings") {
  const std::string idle = warnings_of(one_node(returns_at_once));
  CHECK_THAT(idle, contains_text("n1 ended as soon as it started"));
  CHECK_THAT(idle, contains_text("no program sent a packet"));
  CHECK(warnings_of(one_node(sends)) == "");
}

Task<void> listens_on(Env& env, Address address) {
  const auto listener = env.network.listen(Endpoint(address, 7000));
  co_await env.clock.sleep_for(std::chrono::hours(1));
}

Task<void> connects_to(Env& env, const char* name) {
  co_await env.clock.sleep_for(std::chrono::milliseconds(1));
  co_await env.network.connect(name, 7000);
  co_await env.clock.sleep_for(std::chrono::hours(1));
}

std::string detail_of_stuck_world(Address address, const char* name) {
  const Toy toy([=](Simulation& sim) {
    sim.add_node(sim.add_host("db"), "db", [=](Env& env) { return listens_on(env, address); });
    sim.add_node(sim.add_host("app"), "app", [=](Env& env) { return connects_to(env, name); });
    sim.eventually("works", std::chrono::seconds(1), [] { return false; });
  });
  return toy.run().violation.value().detail;
}

TEST_CASE("a liveness failure names a wrong host and a server on the loopback") {
  const Address any = Address::any(Address::Family::v4);
  CHECK_THAT(detail_of_stuck_world(any, "bd"),
             contains_text("app looked up `bd`, which is not a host; the hosts are db, app"));
  CHECK_THAT(detail_of_stuck_world(Address::loopback(Address::Family::v4), "db"),
             contains_text("db listens on port 7000 only on the loopback"));
  CHECK(detail_of_stuck_world(any, "db") == "not met within 1s after the faults ended");
}

}  // namespace piccolo::test
