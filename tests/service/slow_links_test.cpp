// Worlds whose network is healthy but slow, or whose server is overloaded.

#include <list>

#include "guarded.hpp"
#include "piccolo/core/offload.hpp"
#include "piccolo/core/serve_connections.hpp"
#include "piccolo/core/with_grace.hpp"
#include "piccolo/net_sim/world.hpp"
#include "rpc_pair.hpp"
#include "run_to_end.hpp"

namespace piccolo::service_test::slow_links {

void run_seeds(std::uint64_t bytes_per_second, const conformance::Program& program,
               std::uint64_t seeds = 4) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const tls::detail::SimulatedRun openssl{Draws(seed)};
    WorldOptions options;
    options.loopback.latency.base = 5ms;
    options.loopback.bandwidth_bytes_per_second = bytes_per_second;
    options.loopback.queue_bytes = std::max<std::uint64_t>(bytes_per_second / 4, 8000);
    options.tcp.send_buffer = seed % 2 == 0 ? 65'536 : 4'000'000;
    World world(seed, options);
    world.start(world.add_process(world.add_host("a"), "a",
                                  [&](Env& env) { return netns::guarded(env, program, 10h); }));
    INFO("seed " << seed);
    REQUIRE(test::run_to_end(world).empty());
  }
}

Task<void> count_bytes(Env& env, Stream& stream, Duration pause, std::size_t& total) {
  std::array<std::byte, 16'384> buffer{};
  for (Result<std::size_t> got = 1; got.value_or(0) > 0; total += got.value_or(0)) {
    co_await env.clock.sleep_for(pause);
    got = co_await stream.read_some(buffer);
  }
}

Task<void> take_upload(Env& env, tls::Tls& tls, Stream plain, Duration pause, std::size_t& total) {
  Result<Stream> stream = co_await tls.accept(std::move(plain));
  if (stream) co_await count_bytes(env, *stream, pause, total);
}

Task<void> upload(Env& env) {
  const tls::Identity identity = tls::detail::SimulatedRun::identity_of({"a"});
  tls::Tls accepting(env, identity, tls::Clients::anyone);
  for (const Duration pause : {5ms, 5000ms}) {
    conformance::Pair pair = co_await conformance::connected_pair(env);
    std::size_t total = 0;
    Scope scope(env.executor);
    scope.spawn(take_upload(env, accepting, std::move(pair.server), pause, total));
    {
      tls::Tls connecting(env, identity);
      Result<Stream> stream = co_await connecting.connect(std::move(pair.client), "a");
      co_await stream->write_text(std::string(1'000'000, 'x'));
      stream->close();
      const Result<void> flushed = co_await connecting.flush();
      CHECK(outcome(flushed) == "ok");
    }
    co_await scope.join();
    CHECK(total == 1'000'000);
  }
}

TEST_CASE("slow: a TLS client that only writes loses nothing") { run_seeds(1'000'000, upload); }

Task<void> reply_and_leave(Stream stream) { co_await stream.write_text(std::string(300'000, 'x')); }

Task<void> leave_input_unread(Env& env) {
  Listener listener = any_port(env);
  Stream client = co_await conformance::connect_or_throw(env, listener.local_endpoint());
  Scope scope(env.executor);
  scope.spawn(serve_connections(env, std::move(listener), &reply_and_leave));
  co_await client.write_line("never read");
  std::size_t total = 0;
  co_await count_bytes(env, client, 0s, total);
  CHECK(total == 300'000);
  co_await cancel_and_join(scope);
}

TEST_CASE("slow: a session that ends with unread input loses no reply") {
  run_seeds(100'000, leave_input_unread);
}

struct Fetch {
  static constexpr std::string_view name = "Fetch";
  using Reply = std::string;
  std::string ballast;
  auto fields() { return std::tie(ballast); }
};

Task<void> stop_with_open_reply(Env& env) {
  RpcPair pair(env, {}, 60s);
  pair.server.on<Fetch>([&pair](const Fetch&) {
    pair.servers.cancel();
    return std::string(1'000'000, 'x');
  });
  const Fetch request;
  const auto reply = co_await pair.peer.call(request, 50s);
  CHECK(outcome(reply) == "ok");
  co_await pair.finish();
}

TEST_CASE("slow: a reply arrives during the grace") { run_seeds(100'000, stop_with_open_reply); }

Task<void> restart_with_open_call(Env& env) {
  RpcPair pair(env);
  std::string results;
  Scope calls(env.executor);
  calls.spawn(pair.call_block(&results));
  co_await pair.until_blocked(1);
  pair.servers.cancel();
  while (pair.peer.is_connected()) co_await env.clock.sleep_for(1ms);
  rpc::Server next(env);
  next.on<Block>([](const Block&) {});
  pair.peers.spawn(next.run(pair.local, 1s));
  co_await pair.call_block(&results, 5s);
  pair.release.set();
  co_await calls.join();
  CHECK(results == "ok ok ");
  co_await pair.finish();
}

TEST_CASE("slow: new calls reach the next server while an old one drains") {
  run_seeds(100'000, restart_with_open_call);
}

using Outcomes = std::map<std::string, int>;

Task<void> fetch(rpc::Peer& peer, std::size_t bytes, Duration timeout, Outcomes& outcomes) {
  const Fetch request{std::string(bytes, 'x')};
  const auto reply = co_await peer.call(request, timeout);
  ++outcomes[outcome(reply)];
}

Task<void> fetch_with_retries(rpc::Peer& peer, std::size_t bytes, Outcomes& outcomes) {
  const Fetch request{std::string(bytes, 'x')};
  const auto reply = co_await peer.insist(request, 1h);
  ++outcomes[outcome(reply)];
}

Task<std::string> large_reply(Env& env, rpc::Server& server, std::size_t& peak) {
  co_await env.clock.sleep_for(20ms);
  peak = std::max(peak, server.memory_bytes());
  co_return std::string(90'000, 'x');
}

Task<void> exchange_large_messages(Env& env) {
  for (const std::size_t bytes : {0UZ, 90'000UZ}) {
    const rpc::Options options{.message_bytes_max = 100'000, .memory_bytes_max = 400'000};
    RpcPair pair(env, options);
    std::size_t peak = 0;
    pair.server.on<Fetch>([&](const Fetch&) { return large_reply(env, pair.server, peak); });
    std::list<rpc::Peer> peers;
    Outcomes outcomes;
    Scope calls(env.executor);
    for (int each = 0; each < 40; ++each) {
      if (each % 10 == 0)
        pair.peers.spawn(peers.emplace_back(env, HostPort("127.0.0.1", pair.local.port)).run());
      calls.spawn(fetch_with_retries(peers.back(), bytes, outcomes));
    }
    co_await calls.join();
    CHECK(outcomes["ok"] == 40);
    CHECK(peak <= 2 * options.memory_bytes_max);
    co_await pair.finish();
  }
}

TEST_CASE("slow: large requests and replies all get through, in bounded memory") {
  run_seeds(200'000, exchange_large_messages);
}

Task<void> call_after_cancellations(Env& env) {
  RpcPair pair(env, {.requests_per_connection_max = 2});
  pair.server.on<Fetch>([&env](const Fetch&) {
    return with_grace(env.clock, 1h, offload(env, [] { return std::string(); }));
  });
  co_await pair.echo();
  Outcomes outcomes;
  for (int each = 0; each < 50; ++each) co_await fetch(pair.peer, 0, 1ms, outcomes);
  const std::string reply = co_await pair.echo();
  CHECK(reply == "works");
  co_await pair.finish();
}

TEST_CASE("slow: canceled calls whose handlers go on get no later call refused") {
  run_seeds(1'000'000, call_after_cancellations, 8);
}

Task<std::string> long_poll(RpcPair& pair) {
  co_await pair.block();
  co_return "news";
}

Task<void> poll_beyond_estimates(Env& env) {
  RpcPair pair(env, {.memory_bytes_max = 4 << 20});
  pair.server.on<Fetch>([&pair](const Fetch&) { return long_poll(pair); });
  Outcomes outcomes;
  Scope calls(env.executor);
  for (int each = 0; each < 100; ++each) calls.spawn(fetch(pair.peer, 0, 3s, outcomes));
  co_await pair.until_blocked(100);
  pair.release.set();
  co_await calls.join();
  CHECK(outcomes["ok"] == 100);
  co_await pair.finish();
}

TEST_CASE("slow: handlers that wait for each other all get to run") {
  run_seeds(1'000'000, poll_beyond_estimates);
}

Task<void> call_after_overload(Env& env) {
  RpcPair pair(env);
  pair.server.on<Fetch>(
      [&env](const Fetch&) { return offload(env, [] { return std::string(); }); });
  Outcomes outcomes;
  for (int wave = 0; wave < 10; ++wave) {
    Scope calls(env.executor);
    for (int each = 0; each < 100; ++each) calls.spawn(fetch(pair.peer, 0, 200ms, outcomes));
    co_await calls.join();
  }
  outcomes.clear();
  co_await fetch(pair.peer, 0, 1s, outcomes);
  CHECK(outcomes["ok"] == 1);
  co_await pair.finish();
}

TEST_CASE("slow: overload leaves no backlog of offloaded work") {
  run_seeds(10'000'000, call_after_overload, 8);
}

Task<Result<std::string>> take_20ms(Env& env) {
  const auto slept = co_await env.clock.sleep_for(20ms);
  if (!slept) co_return failure(slept.error());
  co_return "";
}

// Three calls at a time, of 30 ms with the round trip, are 100 in a second.
Task<void> call_at_twice_the_capacity(Env& env) {
  RpcPair pair(env, {.requests_per_connection_max = 3});
  pair.server.on<Fetch>([&env](const Fetch&) { return take_20ms(env); });
  Outcomes outcomes;
  Scope calls(env.executor);
  for (int each = 0; each < 2000; ++each) {
    calls.spawn(fetch(pair.peer, 0, 200ms, outcomes));
    co_await env.clock.sleep_for(5ms);
  }
  co_await calls.join();
  CHECK(outcomes["ok"] >= 900);
  co_await pair.finish();
}

TEST_CASE("slow: at twice the capacity, nearly as many calls succeed as at the capacity") {
  run_seeds(10'000'000, call_at_twice_the_capacity, 2);
}

}  // namespace piccolo::service_test::slow_links
