// Logins, the limits of connections, and long replies.

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <string>
#include <vector>

#include "catch.hpp"
#include "scripted_client.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

StoreConfig with_password() {
  StoreConfig config;
  config.password = "secret";
  return config;
}

// Opens the connections, sends `request` on each, and keeps them for a while.
Task<void> open_many(Env& env, Endpoint node, int count, std::string request) {
  std::vector<Stream> streams;
  const std::span<const std::byte> bytes = std::as_bytes(std::span(request));
  for (; count > 0; --count) {
    Result<Stream> stream = co_await env.network.connect(node);
    streams.push_back(std::move(stream.value()));
    co_await streams.back().write_some(bytes);
  }
  co_await env.clock.sleep_for(3s);
}

void start_crowd(ScriptedStore& store, HostId from, int count, const std::string& request) {
  const Endpoint node(store.world.host_address(0), StoreConfig().client_port);
  store.world.start(
      store.world.add_process(from, fmt::format("crowd{}", store.world.process_count()),
                              [=](Env& env) { return open_many(env, node, count, request); }));
}

std::size_t times_in(std::string_view text, std::string_view part) {
  std::size_t times = 0;
  for (std::size_t at = text.find(part); at != std::string_view::npos;
       at = text.find(part, at + 1)) {
    ++times;
  }
  return times;
}

}  // namespace

TEST_CASE("logins: failures slow down their address, also over new connections") {
  ScriptedStore store(1, with_password());
  const HostId guesser = store.world.add_host("guesser");
  const auto time_for = [&store](HostId from, const char* line, const char* reply) {
    const TimePoint begin = store.world.now();
    CHECK(ScriptedClient(store, from, 0).ask(line).starts_with(reply));
    return store.world.now() - begin;
  };
  CHECK(time_for(guesser, "AUTH guess1", "WRONGPASS") < 100ms);
  for (int count = 0; count < 14; ++count)
    time_for(guesser, "HELLO 3 AUTH default guess2", "WRONG");
  CHECK(time_for(guesser, "AUTH guess3", "WRONGPASS") > 500ms);
  const Duration for_right_one = time_for(guesser, "AUTH secret", "OK");
  CHECK(for_right_one > 500ms);
  CHECK(for_right_one < 1300ms);
  CHECK(time_for(store.world.add_host("app"), "AUTH secret", "OK") < 100ms);
  store.run_for(11s);
  CHECK(time_for(guesser, "AUTH secret", "OK") < 100ms);
  CHECK(times_in(store.logs[0], "warn: Failed login from [") == 1);
  CHECK_FALSE(store.logs[0].contains("guess"));
}

TEST_CASE("logins: a connection that does not log in has a deadline") {
  ScriptedStore store(1, with_password());
  const HostId host = store.world.add_host("app");
  ScriptedClient stranger(store, host, 0);
  ScriptedClient known(store, host, 0);
  REQUIRE(known.ask("AUTH secret") == "OK");
  store.run_for(9s);
  CHECK(stranger.ask("RESET") == "RESET");
  const TimePoint begin = store.world.now();
  CHECK(stranger.next() == "closed");
  CHECK(store.world.now() - begin < 2s);
  CHECK(known.ask("PING; RESET") == "PONG; RESET");
  known.send_bytes("PI");
  CHECK(known.next(2) == "NOAUTH No login within `login_timeout`, which is 10s.; closed");
}

TEST_CASE("logins: only a connection that has logged in pushes out another one that has") {
  const bool logs_in = GENERATE(false, true);
  ScriptedStore store(1, with_password());
  const HostId host = store.world.add_host("app");
  ScriptedClient idle(store, host, 0);
  REQUIRE(idle.ask("AUTH secret") == "OK");
  ScriptedClient stranger(store, host, 0);
  store.run_for(10ms);
  start_crowd(store, host, 1100, logs_in ? "AUTH secret\r\n" : "PING\r\n");
  const std::string no_room = "ERR max number of clients reached: `connections_max` is 1024";
  CHECK((logs_in ? idle : stranger).next() == "closed");
  CHECK(store.logs[0].contains(no_room));
  store.run_for(1s);
  CHECK(ScriptedClient(store, host, 0).ask("AUTH secret; PING") == "OK; PONG");
  if (!logs_in) CHECK(idle.ask("PING") == "PONG");
}

TEST_CASE("buffers: the client with the largest is disconnected, and small requests work") {
  StoreConfig config;
  config.client_buffer_bytes = 3 << 20;
  ScriptedStore store(1, config);
  const HostId host = store.world.add_host("app");
  ScriptedClient small(store, host, 0);
  ScriptedClient greedy(store, host, 0);
  const std::string value(500'000, 'v');
  REQUIRE(store.ask(0, {"SET", "a", value}) == "OK");
  bool is_asked = true;
  SECTION("a request") { greedy.send_words({"SET", "b", std::string(5 << 20, 'v')}); }
  SECTION("a transaction") {
    greedy.send("MULTI");
    for (int count = 0; count < 8; ++count) greedy.send_words({"SET", "b", value});
    greedy.send("EXEC");
  }
  SECTION("a reply in parts") { greedy.send("MGET a a a a a a a a"); }
  SECTION("a whole reply") { greedy.send("MULTI; MGET a a a a a a a a; EXEC"); }
  SECTION("messages") {
    REQUIRE(greedy.ask("SUBSCRIBE news") == "[subscribe news 1]");
    greedy.reads = false;
    REQUIRE(store.pipeline(0, 30, {"PUBLISH", "news", value}));
    greedy.reads = true;
    is_asked = false;
  }
  const std::deque<std::string> replies = greedy.rest();
  REQUIRE_FALSE(replies.empty());
  const std::string error = "OOM The buffers of all clients exceed `client_buffer_bytes`";
  CHECK(replies.back().starts_with(error) == is_asked);
  CHECK(store.logs[0].contains(error));
  CHECK(small.ask("EXISTS b; GET a; DEL a") == "0; v*500000; 1");
}

TEST_CASE("buffers: small reads and deletes work while idle connections exceed the total") {
  StoreConfig config;
  config.client_buffer_bytes = 1 << 20;
  ScriptedStore store(1, config);
  const HostId host = store.world.add_host("app");
  start_crowd(store, host, 100, "PING\r\n");
  store.run_for(1s);
  ScriptedClient client(store, host, 0);
  CHECK(client.ask("SET a 1; GET a; DEL a") == "OK; 1; 1");
  client.send_words({"SET", "a", std::string(500'000, 'v')});
  CHECK(client.next().starts_with("OOM"));
}

TEST_CASE("limits: a client that is still sending a command that is too long gets the error") {
  ScriptedStore store(1);
  CHECK(store.ask(0, {"SET", "a", std::string(17 << 20, 'v')}) ==
        "ERR Protocol error: invalid bulk length: a command has at most 16777216 bytes");
}

TEST_CASE("long replies: MGET is the state of one moment, while its values change") {
  const HostId node = GENERATE(0U, 1U);
  ScriptedStore store(2);
  const HostId host = store.world.add_host("app");
  ScriptedClient reader(store, host, node);
  ScriptedClient writer(store, host, 0);
  REQUIRE(store.ask(0, {"SET", "a", std::string(300'000, 'v')}) == "OK");
  REQUIRE(writer.ask("MSET first 0 last 0") == "OK");
  std::string keys;
  for (int count = 0; count < 30; ++count) keys += " a";
  for (int count = 0; count < 5; ++count) store.ask(node, {"PING"});  // so that the reader is paced
  reader.send("GET first; MGET first" + keys + " missing last; GET a; PING");
  for (int count = 1; count < 20; ++count)
    writer.ask(fmt::format("MSET first {0} last {0}", count));
  const std::string before = reader.next();
  const std::string reply = reader.next();
  const std::string first = reply.substr(1, reply.find(' ') - 1);
  CHECK(std::stoi(first) > std::stoi(before) + 1);
  CHECK(times_in(reply, "v*300000") == 30);
  CHECK(reply.ends_with("v*300000 nil " + first + "]"));
  CHECK(reader.next(2) == "v*300000; PONG");
}

TEST_CASE("long replies: a slow link between the members causes no election and no timeout") {
  ScriptedStore store(2);
  ScriptedClient reader(store, store.world.add_host("app"), 1);
  REQUIRE(store.ask(0, {"SET", "a", std::string(500'000, 'v')}) == "OK");
  store.world.inject(Throttle{0, 1, 2'500'000}).detach();
  std::string keys;
  for (int count = 0; count < 30; ++count) keys += " a";
  CHECK(times_in(reader.ask("MGET" + keys), "v*500000") == 30);
  CHECK(store.probes["leader elected"] == 1);
}

TEST_CASE("long replies: KEYS lists many keys once each") {
  ScriptedStore store(2);
  ScriptedClient client(store, store.world.add_host("app"), 1);
  std::string pairs = "MSET";
  for (int number = 0; number < 10'500; ++number) pairs += fmt::format(" k{} v", number);
  REQUIRE(client.ask(pairs) == "OK");
  const std::string keys = client.ask("KEYS k*7; DBSIZE");
  CHECK(times_in(keys, "k") == 1050);
  CHECK(times_in(keys, "k10497") == 1);
  CHECK(keys.ends_with("]; 10500"));
}

TEST_CASE("pace: a long pipeline is slowed down only while others have short requests") {
  const bool is_contended = GENERATE(false, true);
  ScriptedStore store(1);
  const HostId host = store.world.add_host("app");
  ScriptedClient other(store, host, 0);
  for (int count = 0; is_contended && count < 10; ++count) REQUIRE(other.ask("PING") == "PONG");
  const TimePoint begin = store.world.now();
  REQUIRE(store.pipeline(0, 20'000, {"PING"}));
  CHECK((store.world.now() - begin > 100ms) == is_contended);
}

TEST_CASE("pace: a flood of connections is accepted slowly while others have short requests") {
  const bool is_contended = GENERATE(false, true);
  ScriptedStore store(1);
  const HostId host = store.world.add_host("app");
  ScriptedClient other(store, host, 0);
  for (int count = 0; is_contended && count < 10; ++count) other.ask("PING");
  for (int count = 0; count < 200; ++count) start_crowd(store, host, 1, "PING\r\n");
  store.run_for(2ms);
  const TimePoint begin = store.world.now();
  CHECK(store.ask(0, {"PING"}) == "PONG");
  CHECK((store.world.now() - begin > 15ms) == is_contended);
}

}  // namespace piccolo::test
