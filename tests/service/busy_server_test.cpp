// When an RPC server lets calls wait, when it refuses them, and what fits into its limits.

#include <array>
#include <map>
#include <optional>
#include <vector>

#include "rpc_pair.hpp"

namespace piccolo::service_test::busy_server {

using Outcomes = std::map<std::string, int>;

struct Get {
  static constexpr std::string_view name = "Get";
  using Reply = std::string;
  std::size_t bytes = 0;
  auto fields() { return std::tie(bytes); }
};

Task<Result<std::string>> look_up(Env& env, std::size_t bytes) {
  co_await env.clock.sleep_for(100ms);
  co_return std::string(bytes, 'x');
}

template <class Request>
Task<void> count_outcome(rpc::Peer& peer, const Request* request, Duration timeout, Outcomes& all) {
  const auto reply = co_await peer.call(*request, timeout);
  ++all[outcome(reply)];
}

template <class Request>
Task<Outcomes> call_at_once(RpcPair& pair, int count, const Request* request, Duration timeout) {
  Outcomes all;
  Scope calls(pair.log.env.executor);
  for (int each = 0; each < count; ++each)
    calls.spawn(count_outcome(pair.peer, request, timeout, all));
  co_await calls.join();
  co_return all;
}

Task<void> call_around_a_large_reply(Env& env) {
  for (const std::size_t memory : {rpc::Options().memory_bytes_max, std::size_t{4} << 20U}) {
    RpcPair pair(env, {.message_bytes_max = memory / 8, .memory_bytes_max = memory});
    pair.server.on<Get>([&env](const Get& get) { return look_up(env, get.bytes); });
    co_await pair.echo();
    const Get small{10};
    const Get large{1'000'000};
    for (int round = 0; round < 3; ++round) {
      const Outcomes outcomes = co_await call_at_once(pair, 100, &small, 150ms);
      CHECK(outcomes == Outcomes{{"ok", 100}});
      const auto reply = co_await pair.peer.call(large, 1h);
      CHECK(reply.has_value());
    }
    co_await pair.finish();
  }
}

TEST_CASE("sim: a guess at the size of replies makes no call late, and gets none refused") {
  conformance::run(conformance::Backend::sim, call_around_a_large_reply);
}

// Calls of 100 KB are taken and then wait for their turn. Those of 900 KB wait unread.
BOTH_WORLDS("with its own memory limit, a server refuses the calls that cannot start") {
  for (const std::size_t bytes : {100'000UZ, 900'000UZ}) {
    RpcPair pair(env, {.memory_bytes_max = 4 << 20});
    const Block request{std::string(bytes, 'x')};
    Outcomes outcomes;
    Scope calls(env.executor);
    for (int each = 0; each < 30; ++each)
      calls.spawn(count_outcome(pair.peer, &request, 1h, outcomes));
    while (pair.blocked + outcomes["overloaded"] < 30) {
      const auto slept = co_await env.clock.sleep_for(10ms);
      REQUIRE(slept);
    }
    const int started = pair.blocked;
    CHECK(pair.server.memory_bytes() <= 4 << 20);
    CHECK(pair.log.text.contains("it could not start soon"));
    pair.release.set();
    co_await calls.join();
    CHECK(outcomes == Outcomes{{"ok", started}, {"overloaded", 30 - started}});
    CHECK((started >= 2 && started < 30));
    const std::string reply = co_await pair.echo(std::string(bytes, 'x'));
    CHECK(reply.size() == bytes);
    co_await pair.finish();
  }
}

template <class Row>
struct Rows {
  static constexpr std::string_view name = "Rows";
  using Reply = std::size_t;
  std::vector<Row> rows;
  auto fields() { return std::tie(rows); }
};
using Sparse = Rows<std::optional<std::array<std::uint64_t, 128>>>;

Task<Result<std::size_t>> block_on(RpcPair& pair) {
  co_await pair.block();
  co_return 0;
}

// A tiny request fills the memory once it is decoded, so the later ones wait in the queue.
Task<void> time_refusals(Env& env) {
  RpcPair pair(env, {.memory_bytes_max = 4 << 20});
  pair.server.on<Sparse>([&pair](const Sparse&) { return block_on(pair); });
  Sparse wide;
  wide.rows.resize(3000);
  const Block large{std::string(900'000, 'x')};
  Outcomes held;
  Scope calls(env.executor);
  calls.spawn(count_outcome(pair.peer, &wide, 1h, held));
  co_await pair.until_blocked(1);
  const TimePoint begin = env.clock.now();
  Outcomes refused = co_await call_at_once(pair, 10, &wide, 800ms);
  CHECK(refused == Outcomes{{"overloaded", 10}});
  CHECK((env.clock.now() - begin >= 100ms && env.clock.now() - begin < 200ms));
  refused = co_await call_at_once(pair, 10, &large, 8s);
  CHECK(refused == Outcomes{{"overloaded", 10}});
  CHECK(env.clock.now() - begin < 4s);
  pair.release.set();
  co_await calls.join();
  co_await pair.finish();
}

TEST_CASE("sim: a refusal leaves the caller most of its time") {
  conformance::run(conformance::Backend::sim, time_refusals);
}

struct Store : Block {
  static constexpr std::string_view name = "Store";
};

Task<void> wait_briefly(Env& env) {
  RpcPair pair(env, {.memory_bytes_max = 4 << 20});
  pair.server.on<Store>([&env](const Store&) -> Task<Result<void>> {
    return with_timeout(env.clock, 1h, env.clock.sleep_for(10ms));
  });
  Store request;
  request.ballast.resize(500'000);
  const Outcomes outcomes = co_await call_at_once(pair, 20, &request, 10s);
  CHECK(outcomes == Outcomes{{"ok", 20}});
  co_await pair.finish();
}

TEST_CASE("sim: a call that can start soon is not refused") {
  conformance::run(conformance::Backend::sim, wait_briefly);
}

// Makes four calls more than the server has handlers.
Task<Outcomes> exceed_the_handlers(Env& env, rpc::Options options) {
  options.requests_per_connection_max = 5000;
  RpcPair pair(env, options);
  const Block request;
  Outcomes outcomes;
  Scope calls(env.executor);
  for (int each = 0; each < 4100; ++each)
    calls.spawn(count_outcome(pair.peer, &request, 10s, outcomes));
  co_await env.clock.sleep_for(5s);
  CHECK(pair.blocked == 4096);
  pair.release.set();
  co_await calls.join();
  co_await pair.finish();
  co_return outcomes;
}

Task<void> wait_for_handlers(Env& env) {
  const rpc::Options defaults;
  const Outcomes outcomes = co_await exceed_the_handlers(env, defaults);
  CHECK(outcomes == Outcomes{{"ok", 4100}});
}

TEST_CASE("sim: with the default memory limit, calls only wait") {
  conformance::run(conformance::Backend::sim, wait_for_handlers);
}

Task<void> choose_load_shedding(Env& env) {
  for (const bool shed_load : {false, true}) {
    const std::size_t memory = shed_load ? rpc::Options().memory_bytes_max : 4 << 20;
    const rpc::Options options{.memory_bytes_max = memory, .shed_load = shed_load};
    Outcomes outcomes = co_await exceed_the_handlers(env, options);
    CHECK(outcomes["overloaded"] == (shed_load ? 4 : 0));
    CHECK(outcomes["ok"] + outcomes["overloaded"] == 4100);
  }
}

TEST_CASE("sim: `shed_load` decides, whatever the memory limit is") {
  conformance::run(conformance::Backend::sim, choose_load_shedding);
}

Task<std::string> long_poll(RpcPair& pair) {
  co_await pair.block();
  co_return "news";
}

Task<void> start_long_polls(Env& env) {
  RpcPair pair(env, {.requests_per_connection_max = 250});
  pair.server.on<Get>([&pair](const Get&) { return long_poll(pair); });
  co_await pair.echo();
  const Get request;
  Outcomes outcomes;
  Scope calls(env.executor);
  const TimePoint begin = env.clock.now();
  for (int each = 0; each < 250; ++each)
    calls.spawn(count_outcome(pair.peer, &request, 30s, outcomes));
  co_await pair.until_blocked(250);
  CHECK(env.clock.now() - begin < 500ms);
  pair.release.set();
  co_await calls.join();
  co_await pair.finish();
}

TEST_CASE("sim: a guess at the size of replies is halved while long polls do not answer") {
  conformance::run(conformance::Backend::sim, start_long_polls);
}

}  // namespace piccolo::service_test::busy_server
