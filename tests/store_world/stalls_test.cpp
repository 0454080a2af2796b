// Requests that occupy the members for long are kept apart while other clients send short ones.

#include <chrono>
#include <deque>
#include <string>
#include <vector>

#include "catch.hpp"
#include "scripted_client.hpp"
#include "store/connection.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

Task<void> ping_forever(Env& env, Endpoint node, Duration interval) {
  sim::StoreConnection connection(env);
  std::vector<store::ReplyValue> replies;
  Result<void> done = co_await connection.open(node, 1s);
  while (done) {
    replies.clear();
    std::string ping = "PING\r\n";
    done = co_await connection.exchange(std::move(ping), 1, 1s, &replies);
    if (done) done = co_await env.clock.sleep_for(interval);
  }
}

// Returns when all members know of it.
ProcessId start_neighbour(ScriptedStore& store, HostId node, Duration interval) {
  const Endpoint at(store.world.host_address(node), StoreConfig().client_port);
  const ProcessId process =
      store.world.add_process(store.world.add_host("neighbour"), "neighbour",
                              [=](Env& env) { return ping_forever(env, at, interval); });
  store.world.start(process);
  store.run_for(1s);
  return process;
}

Duration time_to_ask(ScriptedStore& store, ScriptedClient& client, int times,
                     std::initializer_list<std::string_view> words) {
  const TimePoint begin = store.world.now();
  for (; times > 0; --times) {
    client.send_words(words);
    REQUIRE(client.next() == "OK");
  }
  return store.world.now() - begin;
}

// Its stall is estimated at 16 ms.
constexpr std::string_view long_script = "for i = 1, 2000000 do end return 'OK'";

}  // namespace

TEST_CASE("stalls: they are a second apart, whichever members the two clients use") {
  const HostId node = GENERATE(0U, 1U);
  const HostId other = GENERATE(0U, 2U);
  const std::string_view eval = GENERATE("EVAL", "EVAL_RO", "");
  CAPTURE(node, other, eval);
  ScriptedStore store(3);
  const ProcessId neighbour = start_neighbour(store, other, 2ms);
  ScriptedClient client(store, store.world.add_host("app"), node);
  const std::string value(1 << 20, 'v');
  const auto ask = [&](int times) {
    return eval.empty() ? time_to_ask(store, client, times, {"SET", "key", value})
                        : time_to_ask(store, client, times, {eval, long_script, "0"});
  };
  CHECK(ask(1) < 200ms);  // an occasional one does not wait
  CHECK(time_to_ask(store, client, 1, {"SET", "other", "1"}) < 50ms);
  const Duration two = ask(2);
  CHECK(two > 1800ms);
  CHECK(two < 2300ms);
  store.world.kill(neighbour);
  store.run_for(1s);
  CHECK(ask(2) < 400ms);
}

TEST_CASE("stalls: they wait little beside rare requests, unless they are very long") {
  ScriptedStore store(3);
  start_neighbour(store, 0, 20ms);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  const Duration time = time_to_ask(store, client, 3, {"EVAL", long_script, "0"});
  CHECK(time > 100ms);
  CHECK(time < 400ms);
  const std::string_view longer = "for i = 1, 4500000 do end return 'OK'";
  CHECK(time_to_ask(store, client, 2, {"EVAL", longer, "0"}) > 900ms);
}

TEST_CASE("stalls: new connections are slowed down, too") {
  ScriptedStore store(1);
  start_neighbour(store, 0, 2ms);
  const TimePoint begin = store.world.now();
  for (int count = 0; count < 4; ++count) REQUIRE(store.ask(0, {"EVAL", long_script, "0"}) == "OK");
  CHECK(store.world.now() - begin > 1s);
}

TEST_CASE("stalls: many connections share one rate, and short stalls do not queue behind them") {
  ScriptedStore store(1);
  start_neighbour(store, 0, 2ms);
  const HostId host = store.world.add_host("app");
  std::deque<ScriptedClient> crowd;
  for (int count = 0; count < 10; ++count) crowd.emplace_back(store, host, 0);
  const auto ask_all = [&] {
    const TimePoint begin = store.world.now();
    for (ScriptedClient& client : crowd) client.send_words({"EVAL", long_script, "0"});
    for (ScriptedClient& client : crowd) REQUIRE(client.next() == "OK");
    return store.world.now() - begin;
  };
  CHECK(ask_all() < 1s);  // a single burst
  ScriptedClient other(store, host, 0);
  CHECK(time_to_ask(store, other, 2, {"SET", "key", std::string(150'000, 'v')}) < 400ms);
  CHECK(ask_all() > 3s);
}

TEST_CASE("stalls: many short scripts at once are none") {
  ScriptedStore store(1);
  start_neighbour(store, 0, 2ms);
  const std::string_view script = "redis.call('get', KEYS[1]) return redis.call('del', KEYS[1])";
  const TimePoint begin = store.world.now();
  REQUIRE(store.pipeline(0, 2000, {"EVAL", script, "1", "lock"}));
  CHECK(store.world.now() - begin < 100ms);
}

TEST_CASE("stalls: a client is not throttled for its own short requests") {
  ScriptedStore store(3);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  for (int round = 0; round < 3; ++round) {
    for (int count = 0; count < 100; ++count) REQUIRE(client.ask("PING") == "PONG");
    CHECK(time_to_ask(store, client, 1, {"EVAL", long_script, "0"}) < 20ms);
  }
}

TEST_CASE("stalls: backups are kept apart") {
  const bool is_contended = GENERATE(false, true);
  ScriptedStore store(1);
  REQUIRE(store.ask(0, {"SET", "key", "value"}) == "OK");
  if (is_contended) start_neighbour(store, 0, 2ms);
  const InjectedFault slow = store.world.inject(SlowDisk{0, 5ms});
  ScriptedClient client(store, store.world.add_host("app"), 0);
  const TimePoint begin = store.world.now();
  client.send("BACKUP;BACKUP;PING");
  while (client.next() != "PONG") REQUIRE(store.world.now() - begin < 5s);
  CHECK((store.world.now() - begin > 900ms) == is_contended);
}

TEST_CASE("stalls: a connection writes 4 MB per second beside frequent requests") {
  const bool is_frequent = GENERATE(false, true);
  ScriptedStore store(3);
  start_neighbour(store, 0, is_frequent ? 2ms : 20ms);
  const TimePoint begin = store.world.now();
  REQUIRE(store.pipeline(1, 400, {"SET", "key", std::string(10'000, 'v')}));
  CHECK((store.world.now() - begin > 900ms) == is_frequent);
}

TEST_CASE("stalls: members of protocol 3 and 4 forward to each other") {
  ScriptedStore store(3, StoreConfig(), store::ProtocolVersions{1, 3});
  const HostId upgraded = GENERATE(0U, 1U);
  store.versions[upgraded] = store::ProtocolVersions();
  store.world.kill(upgraded);
  store.world.start(upgraded);
  store.run_for(3s);
  for (HostId node = 0; node < 3; ++node) store.ask(node, {"MEMBER", "LEAD", store.member(0)});
  store.run_for(1s);
  REQUIRE(store.ask(0, {"INFO"}).contains("role:leader"));
  start_neighbour(store, 1, 2ms);
  // The follower does not learn the work.
  ScriptedClient client(store, store.world.add_host("app"), 1);
  CHECK(time_to_ask(store, client, 3, {"EVAL_RO", long_script, "0"}) < 200ms);
}

}  // namespace piccolo::test
