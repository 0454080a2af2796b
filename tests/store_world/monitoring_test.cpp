// What an operator sees: readiness, metrics, INFO and the log.

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "catch.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/net_sim/faults.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {
namespace {

constexpr std::uint16_t monitoring_port = 9919;

StoreConfig with_http() {
  StoreConfig config;
  config.http_host = "0.0.0.0";
  config.http_port = monitoring_port;
  return config;
}

Task<void> exchange_http(Env& env, Endpoint at, std::string request, std::string* response) {
  auto stream = co_await env.network.connect(at);
  if (!stream) co_return;
  const auto sent = co_await write_all(*stream, std::as_bytes(std::span(request)));
  std::array<char, 4096> buffer{};
  while (sent) {
    const auto got = co_await stream->read_some(std::as_writable_bytes(std::span(buffer)));
    if (!got || *got == 0) break;
    response->append(buffer.data(), *got);
  }
}

std::string send_http(ScriptedStore& store, HostId node, std::string request) {
  std::string response;
  const Endpoint at(store.world.host_address(node), monitoring_port);
  store.run_client([&](Env& env) { return exchange_http(env, at, std::move(request), &response); });
  return response;
}

std::string http_get(ScriptedStore& store, HostId node, std::string_view path) {
  return send_http(store, node, fmt::format("GET {} HTTP/1.1\r\nHost: n\r\n\r\n", path));
}

bool is_ready(ScriptedStore& store, HostId node) {
  const std::string response = http_get(store, node, "/readyz");
  REQUIRE((response.starts_with("HTTP/1.1 200 ") || response.starts_with("HTTP/1.1 503 ")));
  return response.starts_with("HTTP/1.1 200 ");
}

std::size_t count_lines(const std::string& log, std::string_view text) {
  std::size_t count = 0;
  for (std::size_t at = log.find(text); at != std::string::npos; at = log.find(text, at + 1))
    ++count;
  return count;
}

}  // namespace

TEST_CASE("a node is ready when a write through it succeeds") {
  using namespace std::chrono_literals;
  ScriptedStore store(3, with_http());
  for (HostId node = 0; node < 3; ++node) CHECK(is_ready(store, node));
  CHECK(store.ask(0, {"INFO"}).contains("\r\nkeys:0\r\n"));
  SECTION("not while the disks of the followers hang") {
    InjectedFault first = store.world.inject(StalledDisk{1});
    const InjectedFault second = store.world.inject(StalledDisk{2});
    CHECK(!is_ready(store, 0));
    CHECK(!is_ready(store, 1));
    CHECK(http_get(store, 0, "/livez").starts_with("HTTP/1.1 200 "));
    CHECK(store.logs[0].contains("Writes are stalled: a majority answers"));
    first.heal();
    store.run_for(5s);
    CHECK(is_ready(store, 0));
  }
  SECTION("not while it is cut off") {
    const InjectedFault first = store.world.inject(Partition{0, 2});
    const InjectedFault second = store.world.inject(Partition{1, 2});
    store.run_for(2s);
    CHECK(http_get(store, 2, "/readyz").contains("\r\n\r\nTRYAGAIN "));
    CHECK(is_ready(store, 1));
  }
}

TEST_CASE("a node is not ready above its quota") {
  StoreConfig config = with_http();
  config.quota_bytes = 1 << 20;
  ScriptedStore store(1, config);
  store.ask(0, {"SET", "large", std::string(1 << 20, 'x')});
  CHECK(http_get(store, 0, "/readyz").contains("\r\n\r\nOOM "));
  store.ask(0, {"DEL", "large"});
  CHECK(is_ready(store, 0));
  CHECK(count_lines(store.logs[0], "exceeds the quota of 1048576") == 1);
  CHECK(count_lines(store.logs[0], "below 90 % of the quota") == 1);
}

TEST_CASE("a node that loads its data is not ready, and does not become the leader") {
  using namespace std::chrono_literals;
  StoreConfig config = with_http();
  config.log_bytes = 1 << 20;
  ScriptedStore store(3, config);
  constexpr std::uint64_t keys = 32;
  for (std::uint64_t key = 0; key < keys; ++key)
    REQUIRE(store.ask(0, {"SET", std::to_string(key), std::string(1 << 20, 'x')}) == "OK");
  store.run_for(3s);
  store.world.kill(1);
  InjectedFault slow = store.world.inject(SlowDisk{1, 100ms, "snap*"});
  store.world.start(1);
  while (!http_get(store, 1, "/readyz").contains("still loading")) {
    REQUIRE(store.world.now() < TimePoint(30s));
    store.run_for(50ms);
  }
  store.run_for(300ms);
  REQUIRE_FALSE(is_ready(store, 1));
  store.world.stop(0);
  store.run_for(300ms);
  CHECK(store.ask(2, {"INFO"}).contains("role:leader"));
  slow.heal();
  store.run_for(3s);
  CHECK(is_ready(store, 1));
  CHECK(store.info_number(1, "keys") == keys);
}

TEST_CASE("the HTTP port answers other requests with an error") {
  ScriptedStore store(1, with_http());
  CHECK(http_get(store, 0, "/").starts_with("HTTP/1.1 404 "));
  CHECK(http_get(store, 0, "/livez?verbose").ends_with("\r\n\r\nok\n"));
  CHECK(send_http(store, 0, "HEAD /livez HTTP/1.0\n\n").ends_with("close\r\n\r\n"));
  CHECK(send_http(store, 0, "POST /livez HTTP/1.1\r\n\r\nbody").starts_with("HTTP/1.1 405 "));
  CHECK(send_http(store, 0, "PING\r\n\r\n").starts_with("HTTP/1.1 400 "));
  CHECK(send_http(store, 0, "GET /" + std::string(20'000, 'x')).starts_with("HTTP/1.1 431 "));
  CHECK(send_http(store, 0, "GET /livez").empty());  // after the timeout
}

TEST_CASE("metrics and INFO follow the store") {
  using namespace std::chrono_literals;
  ScriptedStore store(3, with_http());
  store.world.kill(2);
  REQUIRE(store.ask(0, {"SET", "a", "1"}) == "OK");
  REQUIRE(store.ask(0, {"SET", "b", "1", "EX", "100"}) == "OK");
  const std::string metrics = http_get(store, 0, "/metrics");
  for (const char* const line :
       {"is_leader 1", "keys 2", "expiring_keys 1", "leader_changes_total 1", "commands_total 3",
        "connections_total 3", "failed_commands_total 0", "write_seconds_count 2",
        "read_seconds_count 0", "write_seconds_bucket{le=\"+Inf\"} 2"}) {
    CHECK_THAT(metrics, contains_text(fmt::format("\npiccolo_{}\n", line)));
  }
  CHECK(metrics.contains(fmt::format("_connected{{member=\"{}\"}} 0\n", store.member(2))));
  CHECK(metrics.contains(fmt::format("_lag_entries{{member=\"{}\"}} 0\n", store.member(1))));
  CHECK(metrics.contains(fmt::format("_lag_entries{{member=\"{}\"}} 2\n", store.member(2))));
  CHECK(store.ask(0, {"INFO", "keyspace"}) == "# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=0\r\n");
  CHECK(store.ask(0, {"INFO", "CLIENTS", "server"}).contains("\r\n\r\n# Clients\r\nconnected_"));
  CHECK(store.ask(0, {"INFO", "nothing"}).empty());
  CHECK(store.ask(0, {"INFO", "all"}).starts_with("# Piccolo\r\n"));
  store.world.kill(1);
  store.run_for(2s);
  REQUIRE(store.ask(0, {"GET", "a"}).starts_with("TRYAGAIN"));
  CHECK(http_get(store, 0, "/metrics").contains("\npiccolo_has_leader 0\n"));
  CHECK(store.ask(0, {"INFO", "stats"}).contains("\r\nfailed_commands:1\r\n"));
}

TEST_CASE("the log has one line for each event") {
  using namespace std::chrono_literals;
  ScriptedStore store(3);
  const auto lines = [&store](HostId node, const std::string& text) {
    return count_lines(store.logs[node], text);
  };
  CHECK(lines(0, "This node is a candidate in term ") == 1);
  CHECK(lines(0, "This node is the leader of term ") == 1);
  CHECK(lines(1, fmt::format("[{}] is the leader of term ", store.member(0))) == 1);
  store.ask(0, {"BACKUP"});
  store.run_for(1s);
  CHECK(lines(0, "backup") == 1);
  REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(2)}) == "OK");
  store.run_for(3s);
  CHECK(lines(1, fmt::format("Members: [{}] was removed", store.member(2))) == 1);
  CHECK(lines(0, "warn: ") == 0);
  REQUIRE(store.ask(0, {"MEMBER", "LEAD", store.member(1)}) == "OK");
  store.run_for(1s);
  CHECK(lines(0, fmt::format("[{}] is the leader of term ", store.member(1))) == 1);
  REQUIRE(store.ask(1, {"MEMBER", "LEAD", store.member(0)}) == "OK");
  store.run_for(1s);
  store.world.kill(1);
  store.run_for(30s);
  CHECK(lines(0, fmt::format("warn: Lost the connection to [{}]", store.member(1))) == 1);
  CHECK(lines(0, "warn: Lost the majority: fewer than 2 of the 2 voters") == 1);
  CHECK(lines(0, "warn: No leader, so commands fail. This node reaches 1 of the 2 voters") == 1);
}

TEST_CASE("a restart does not log the earlier changes of the members again") {
  using namespace std::chrono_literals;
  ScriptedStore store(4);
  REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(3)}) == "OK");
  store.run_for(3s);
  store.world.kill(1);
  store.logs[1].clear();
  store.world.restart(1);
  store.run_for(3s);
  CHECK(count_lines(store.logs[1], "Members: ") == 0);
  REQUIRE(store.ask(0, {"MEMBER", "REMOVE", store.member(2)}) == "OK");
  store.run_for(3s);
  CHECK(count_lines(store.logs[1], "Members: ") == 1);
}

TEST_CASE("a peer that has not introduced itself is not taken for another version") {
  using namespace std::chrono_literals;
  ScriptedStore store(3);
  REQUIRE(store.ask(0, {"SET", "a", "1", "EX", "100"}) == "OK");
  const Endpoint at(store.world.host_address(0), store.configs[0].discovery.bind_port);
  std::string response;
  store.run_client(
      [&](Env& env) { return exchange_http(env, at, "GET /readyz HTTP/1.1\r\n\r\n", &response); });
  CHECK(count_lines(store.logs[0], "is not using the peer protocol") == 1);
  const InjectedFault frozen = store.world.inject(Pause{2});
  store.run_for(30s);
  CHECK(count_lines(store.logs[1], "Lost the connection") == 1);
  CHECK(count_lines(store.logs[1], "upgrade") == 0);
}

TEST_CASE("without a password, any login works") {
  ScriptedStore store(1);
  CHECK(store.ask(0, {"AUTH", "default", "anything"}) == "OK");
  CHECK(store.ask(0, {"AUTH", "somebody", "anything"}) == "OK");
  CHECK(store.info_number(0, "acl_access_denied_auth") == 0);
}

}  // namespace piccolo::test
