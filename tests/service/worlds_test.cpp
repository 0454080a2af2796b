// What only a simulation can show.

#include <future>
#include <set>

#include "piccolo/core/offload.hpp"
#include "piccolo/core/serve_options.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/run_world.hpp"
#include "rpc_pair.hpp"
#include "sanitized.hpp"

namespace piccolo::service_test::worlds {

sim::RunResult run_seed(std::uint64_t seed, FaultSet faults,
                        std::function<void(sim::Simulation&)> build) {
  sim::WorldDescription world{"test", "", {}, std::move(build)};
  world.faults = faults;
  return sim::run_world(world, sim::Scenario(world), seed);
}

Task<void> note_work(Env& env, char name, std::string* order) {
  const auto work = [name, order] { *order += name; };
  co_await offload(env, work);
  *order += '.';
}
Task<void> offload_two(Env& env, std::string* order) {
  Scope scope(env.executor);
  for (const char name : {'a', 'b'}) scope.spawn(note_work(env, name, order));
  co_await scope.join();
}

TEST_CASE("the seed chooses when offloaded work runs, and when it ends") {
  std::set<std::string> orders;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    std::string order;
    const auto run = run_seed(seed, FaultSet(), [&](sim::Simulation& sim) {
      sim.add_node(sim.add_host("n"), "n", [&](Env& env) { return offload_two(env, &order); });
    });
    REQUIRE(!run.violation);
    orders.insert(order);
  }
  CHECK(orders == std::set<std::string>{"ab..", "a.b.", "ba..", "b.a."});
}

TEST_CASE("a world has only so many workers") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    std::string order;
    run_seed(seed, FaultSet(), [&](sim::Simulation& sim) {
      sim.options().lateness = false;  // the second job could run before the first one's task
      sim.set_workers(1);
      sim.add_node(sim.add_host("n"), "n", [&](Env& env) { return offload_two(env, &order); });
    });
    CHECK((order == "a.b." || order == "b.a."));
  }
}

Task<void> wake_from_work(Env& env) {
  Changes changes;
  const auto work = [&changes] { changes.notify(); };
  co_await race(env.executor, changes.wait(), offload(env, work));
}

TEST_CASE("offloaded work that uses an object of its loop fails the seed") {
  const auto run = run_seed(1, FaultSet(), [](sim::Simulation& sim) {
    sim.add_node(sim.add_host("n"), "n", &wake_from_work);
  });
  CHECK(run.violation.value().detail.contains("`Inbox`"));
}

Task<void> hold_stream(Env& env, Stream /*stream*/) { co_await env.clock.sleep_for(1h); }

Task<void> serve_endless_session(Env& env, std::optional<Duration> grace) {
  Listener listener = any_port(env);
  const Stream client = co_await conformance::connect_or_throw(env, listener.local_endpoint());
  Task<void> server = serve_connections(
      env, std::move(listener), std::bind_front(hold_stream, std::ref(env)), serving_with(grace));
  co_await std::move(server);
}

TEST_CASE("only a grace that the program has chosen counts for clean_stop") {
  for (const auto grace : {std::optional<Duration>(), std::optional<Duration>(500ms)}) {
    const auto run = run_seed(1, FaultSet(), [grace](sim::Simulation& sim) {
      sim.set_stop_patience(100ms);
      sim.add_node(sim.add_host("n"), "n",
                   [grace](Env& env) { return serve_endless_session(env, grace); });
    });
    CHECK((run.violation ? run.violation->invariant : "") == (grace ? "clean_stop" : ""));
  }
}

Task<void> stop_slowly(Env& env) { co_await with_grace(env.clock, 300ms, env.clock.sleep_for(1h)); }

TEST_CASE("the drain of one node does not excuse the slow stop of another") {
  const auto run = run_seed(1, FaultSet(), [](sim::Simulation& sim) {
    sim.set_stop_patience(100ms);
    sim.add_node(sim.add_host("n"), "n",
                 [](Env& env) { return serve_endless_session(env, std::nullopt); });
    sim.add_node(sim.add_host("slow"), "slow", &stop_slowly);
  });
  CHECK(run.violation.value().detail.starts_with("slow did not stop"));
}

Task<void> block_many(Env& env) {
  constexpr int count = 4100;
  RpcPair pair(env, {.requests_per_connection_max = count, .requests_max = SIZE_MAX});
  std::string results;
  Scope calls(env.executor);
  for (int each = 0; each < count; ++each) calls.spawn(pair.call_block(&results));
  co_await pair.until_blocked(count);
  pair.release.set();
  co_await calls.join();
  co_await pair.finish();
}

TEST_CASE("sim: a `requests_max` of SIZE_MAX is no limit") {
  conformance::run(conformance::Backend::sim, block_many);
}

struct Ledger {
  std::map<std::size_t, int> executions;
  std::set<std::size_t> never_executed;
  std::set<std::string> outcomes;
  std::uint64_t replies = 0;
};

Task<Result<std::string>> execute(Env& env, Fill request, Ledger* ledger) {
  ++ledger->executions[request.bytes];
  const auto work = [request] { return std::string(request.bytes, 'x'); };
  co_return co_await offload(env, work);
}
Task<void> serve(Env& env, std::optional<tls::Identity> identity, Ledger* ledger) {
  std::optional<tls::Tls> tls;
  rpc::Server server(
      env, identity ? tls.emplace(env, *identity, tls::Clients::anyone).acceptor() : nullptr);
  server.on<Fill>([&](Fill request) { return execute(env, request, ledger); });
  co_await server.run(Endpoint(Address(), 7000), 300ms);
}
Task<void> keep_calling(Env& env, rpc::Peer* peer, std::size_t first, Ledger* ledger) {
  for (Fill request{first};; request.bytes += 3) {
    const auto reply = co_await peer->call(request, env.random.between(1ms, 2s));
    ledger->outcomes.insert(outcome(reply));
    if (reply && reply->size() != request.bytes)
      throw std::logic_error("the reply of another call");
    if (reply) ++ledger->replies;
    if (!reply && !rpc::may_have_been_executed(reply.error()))
      ledger->never_executed.insert(request.bytes);
    const auto slept = co_await env.clock.sleep_for(env.random.between(0ms, 100ms));
    if (!slept) co_return;
  }
}
Task<void> call(Env& env, std::optional<tls::Identity> identity, Ledger* ledger) {
  std::optional<tls::Tls> tls;
  rpc::Peer peer(env, HostPort("n", 7000),
                 identity ? tls.emplace(env, *identity).connector("n") : nullptr);
  Scope scope(env.executor);
  scope.spawn(peer.run());
  for (std::size_t first = 0; first < 3; ++first)
    scope.spawn(keep_calling(env, &peer, first, ledger));
  co_await scope.join();
}
Task<void> serve_nothing(Env& env) {
  rpc::Server server(env);
  co_await server.run(Endpoint(Address(), 7000), 300ms);
}

void build_calls(sim::Simulation& sim, bool uses_tls, Ledger* ledger) {
  const auto identity = uses_tls ? std::optional(tls::simulated(sim, "n")) : std::nullopt;
  sim.add_node(sim.add_host("n"), "n", [=](Env& env) { return serve(env, identity, ledger); });
  sim.add_node(sim.add_host("other"), "other", &serve_nothing);  // for a stale name
  sim.add_client("c", [=](Env& env) { return call(env, identity, ledger); });
  auto& before = sim.keep<std::uint64_t>();
  sim.at_heal([&before, ledger] { before = ledger->replies; });
  sim.eventually("replies again", 60s, [&before, ledger] { return ledger->replies > before; });
}

TEST_CASE("under all faults, a call is executed at most once, and not if its error says so") {
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 1; seed <= (test::sanitized ? 80U : 400U); ++seed) {
    Ledger ledger;
    const auto run = run_seed(seed, FaultSet::all(),
                              [&](auto& sim) { build_calls(sim, seed % 20 == 0, &ledger); });
    INFO("seed " << seed << ": "
                 << (run.violation ? run.violation->invariant + run.violation->detail : ""));
    REQUIRE(!run.violation);
    REQUIRE(std::ranges::none_of(ledger.executions, [&](const auto& each) {
      return each.second > 1 || ledger.never_executed.contains(each.first);
    }));
    outcomes.merge(ledger.outcomes);
  }
  for (const char* each : {"ok", "not_connected", "timed_out", "connection_reset", "shutting_down"})
    CHECK(outcomes.contains(each));
}

TEST_CASE("a seed with TLS does not depend on the seeds before it") {
  const auto hash_of = [](std::uint64_t seed) {
    Ledger ledger;
    const auto run =
        run_seed(seed, FaultSet::all(), [&](auto& sim) { build_calls(sim, true, &ledger); });
    return ledger.replies > 0 ? run.trace_hash : 0;
  };
  const std::uint64_t first = std::async(std::launch::async, hash_of, 1).get();
  CHECK(hash_of(2) != first);
  CHECK(hash_of(1) == first);
}

TEST_CASE("seeds share the contexts of simulated identities") {
  std::set<std::shared_ptr<tls::detail::Context>> contexts;
  for (const std::uint64_t seed : {1U, 2U}) {
    run_seed(seed, FaultSet(), [&contexts](sim::Simulation& sim) {
      const tls::Identity identity = tls::simulated(sim, {"a"});
      contexts.insert(identity.cache(identity, WallTime(1h)).value());
      sim.add_node(sim.add_host("a"), "a", [&order = sim.keep<std::string>()](Env& env) {
        return offload_two(env, &order);
      });
    });
  }
  CHECK(contexts.size() == 1);
}

Task<void> stay_idle(Env& env) {
  RpcPair pair(env, {.silence_timeout = 100ms});
  co_await pair.echo();
  co_await env.clock.sleep_for(1min);
  CHECK(!pair.log.text.contains("the connection"));
  co_await pair.finish();
}

TEST_CASE("sim: heartbeats keep an idle connection, although the timeouts differ") {
  conformance::run(conformance::Backend::sim, stay_idle);
}

}  // namespace piccolo::service_test::worlds
