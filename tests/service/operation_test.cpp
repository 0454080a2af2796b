// Reloads and metrics. process_test.py and gateway_test.py send real signals.

#include <atomic>
#include <cmath>

#include "piccolo/core/readiness.hpp"
#include "piccolo/core/reload_signal.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/rpc/metrics.hpp"
#include "stream_pair.hpp"

namespace piccolo::service_test::operation {

using Send = std::function<void()>;

// Runs a program that can send itself SIGHUP, simulated and for real.
void with_signals(Task<void> (*program)(Env&, Send)) {
  World simulated(1, WorldOptions());
  simulated.start(simulated.add_process(simulated.add_host("n"), "n", [&](Env& env) {
    return program(env, [&] { simulated.reload(0); });
  }));
  CHECK((simulated.run_until_idle() && !simulated.running(0)));
  RealWorld real{RealOptions()};
  real.start(0, [&](Env& env) { return program(env, [&] { real.reload(); }); });
  real.run();
}

Task<void> is_stopped(Env& env, Send send) {
  send();
  const Result<void> slept = co_await env.clock.sleep_for(1h);
  CHECK(outcome(slept) == "operation_canceled");
}

TEST_CASE("SIGHUP stops a program that has not asked for it") { with_signals(&is_stopped); }

Task<void> gets_signals(Env& env, Send send) {
  ReloadSignal prompt(env);
  ReloadSignal busy(env);
  for (int each = 0; each < 3; ++each) {
    send();
    const Result<void> signaled = co_await prompt.wait();
    CHECK(outcome(signaled) == "ok");
  }
  Result<void> signaled = co_await busy.wait();
  CHECK(outcome(signaled) == "ok");
  signaled = co_await with_timeout(env.clock, 1ms, busy.wait());
  CHECK(outcome(signaled) == "timed_out");
}

TEST_CASE("each ReloadSignal gets SIGHUP, and remembers it once") { with_signals(&gets_signals); }

struct Who : Echo {
  static constexpr std::string_view name = "Who";
};

Task<void> replaces_certificates(Env& env, Send send) {
  Watched log(env);
  const Authority authority;
  tls::Tls of_server(env, authority.member("127.0.0.1"), tls::Clients::certified);
  tls::Tls of_client(log.env, authority.client("old"));
  tls::Identity next = authority.client("new");
  const std::string key = std::exchange(next.key, "damaged");
  Listener listener = any_port(env);
  const HostPort address("127.0.0.1", listener.local_endpoint().port);
  rpc::Server server(env, of_server.acceptor());
  server.on<Who>(
      [](const Who&, const rpc::Caller& caller) { return tls::peer_name(*caller.stream); });
  CHECK(!of_server.replace(authority.client("app")));
  rpc::Peer early(env, address, of_client.connector(address.host));
  rpc::Peer late(env, address, of_client.connector(address.host));
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(listener), 1s));
  scope.spawn(of_client.replace_on_reload([&next] { return next; }));
  send();
  co_await log.until_logged("Keeping the old certificates");
  scope.spawn(early.run());
  const Who request;
  co_await early.call(request, 1h);
  next.key = key;
  send();
  co_await log.until_logged("Reloaded the certificates");
  scope.spawn(late.run());
  Result<std::string> name = co_await late.call(request, 1h);
  CHECK(name == "new");
  name = co_await early.call(request, 1h);
  CHECK(name == "old");
  co_await cancel_and_join(scope);
}

TEST_CASE("a reload replaces good certificates only, and keeps connections") {
  with_signals(&replaces_certificates);
}

TEST_CASE("metrics are grouped and escaped, and mistakes are refused") {
  MetricsWriter metrics;
  metrics.number("a_total", "One\n\"line\\", 1, {{"key", "\"\n\\"}});
  metrics.flag("b", "B.", true);
  metrics.number("a_total", "", 2, {{"key", "x"}, {"more", "y"}});
  const std::string expected = R"(# HELP a_total One\n"line\\
# TYPE a_total counter
a_total{key="\"\n\\"} 1
a_total{key="x",more="y"} 2
# HELP b B.
# TYPE b gauge
b 1
)";
  CHECK(metrics.text() == expected);
  for (const char* name : {"b", "", "1a", "a b"})
    CHECK_THROWS_AS(metrics.number(name, "", 0), std::invalid_argument);
}

BOTH_WORLDS("a member refuses a renewed certificate that the other members would reject") {
  const Authority authority;
  const Authority other;
  const std::string both = authority.anonymous().authority + other.anonymous().authority;
  const auto trusting = [](tls::Identity identity, const std::string& authorities) {
    identity.authority = authorities;
    return identity;
  };
  tls::Tls node(env, authority.member("n1"), tls::Clients::members);
  const auto refusal = [&node](const tls::Identity& identity) {
    const auto replaced = node.replace(identity);
    return replaced ? "none" : replaced.error();
  };
  CHECK(refusal(trusting(other.member("n1"), authority.anonymous().authority))
            .contains("not valid for the CA"));
  CHECK(refusal(other.member("n1")).contains("it has a new CA"));
  CHECK(refusal(authority.member("n2")).contains("it is not for `n1`"));
  CHECK(refusal(authority.client("n1")).contains("not a member certificate"));
  // The manual's three steps to a new authority.
  CHECK(refusal(trusting(authority.member("n1"), both)) == "none");
  CHECK(refusal(trusting(other.member("n1"), both)) == "none");
  CHECK(refusal(other.member("n1")) == "none");
  co_return;
}

TEST_CASE("metrics keep negative and fractional values, and any bytes in labels") {
  MetricsWriter metrics;
  const std::atomic<int> offset = -3;
  metrics.number("a", "", offset);
  metrics.number("b", "", 0.1F, {{"user", "Ren\xe9 \xc3\xa9 \xed\xa0\x80"}});
  metrics.number("c", "", -HUGE_VAL);
  metrics.number("d", "", UINT64_MAX);
  for (const char* line : {"\na -3\n", "\nc -Inf\n", "\nd 18446744073709551615\n",
                           R"(b{user="Ren\\xe9 é \\xed\\xa0\\x80"} 0.1)"})
    CHECK(metrics.text().contains(line));
}

TEST_CASE("samples that Prometheus cannot tell apart are refused") {
  MetricsWriter metrics;
  metrics.number("a", "", 1, {{"x", "1"}, {"y", "2"}});
  CHECK_THROWS_AS(metrics.number("a", "", 1, {{"y", "2"}, {"x", "1"}, {"z", ""}}),
                  std::invalid_argument);
  CHECK_THROWS_AS(metrics.number("a", "", 1, {{"__name__", "b"}}), std::invalid_argument);
  CHECK_THROWS_AS(metrics.histogram("a", "", {}), std::invalid_argument);
  metrics.histogram("h", "", {});
  CHECK_THROWS_AS(metrics.number("h_count", "", 1, {{"x", "1"}}), std::invalid_argument);
}

Task<std::string> status_of(Env& env, Endpoint server, std::string path) {
  Stream stream = co_await conformance::connect_or_throw(env, server);
  co_await stream.write_text("GET " + path + " HTTP/1.1\r\n\r\n");
  const Result<std::string> line = co_await stream.read_line();
  co_return line ? line->substr(9, 3) : outcome(line);
}

Task<void> answers_probes(Env& env) {
  const Endpoint local = conformance::loopback(9100);
  bool is_ready = false;
  Scope scope(env.executor);
  scope.spawn(serve_metrics(env, local, [](MetricsWriter&) {}, [&is_ready] { return is_ready; }));
  co_await env.clock.sleep_for(1ms);
  std::vector<Stream> idle;
  while (idle.size() < 300) {
    Stream stream = co_await conformance::connect_or_throw(env, local);
    idle.push_back(std::move(stream));
  }
  std::string status = co_await status_of(env, local, "/livez");
  CHECK(status == "200");
  status = co_await status_of(env, local, "/readyz");
  CHECK(status == "503");
  is_ready = true;
  status = co_await status_of(env, local, "/readyz");
  CHECK(status == "200");
  co_await cancel_and_join(scope);
}

TEST_CASE("sim: probes are answered beside many idle connections") {
  World world(1, WorldOptions());
  world.start(world.add_process(world.add_host("n"), "n", &answers_probes));
  CHECK((world.run_until_idle() && !world.running(0)));
}

TEST_CASE("a sample cannot have one label twice") {
  MetricsWriter metrics;
  const MetricsWriter::Labels twice{{"peer", "a"}, {"key", "b"}, {"peer", "c"}};
  CHECK_THROWS_AS(metrics.number("a", "", 0, twice), std::invalid_argument);
  CHECK_THROWS_AS(metrics.histogram("b", "", {}, {{"le", "1"}}), std::invalid_argument);
}

BOTH_WORLDS("both sides count their calls, errors and messages") {
  StreamPair pair(env);
  rpc::ClientStream stream(pair.peer, Feed{3, 5, Feed::Then::fail});
  co_await read_all(stream, 5);
  const Who unknown;
  co_await pair.peer.call(unknown, 1h);
  co_await pair.echo();
  co_await pair.echo();
  MetricsWriter metrics;
  rpc::write_metrics(metrics, pair.server);
  rpc::write_metrics(metrics, pair.peer);
  for (const char* line :
       {R"(rpc_server_calls_total{{request="Echo"}} 2)",
        R"(rpc_server_calls_total{{request="Fill"}} 0)",
        R"(rpc_server_call_seconds_count{{request="Echo"}} 2)",
        R"(rpc_server_sent_messages_total{{request="Feed"}} 3)",
        R"(rpc_server_errors_total{{request="Feed",error="permission_denied"}} 1)",
        R"-(rpc_server_errors_total{{request="(unknown)",error="unknown_request"}} 1)-",
        R"(rpc_client_call_seconds_count{{peer="{}",request="Echo"}} 2)",
        R"(rpc_client_received_messages_total{{peer="{}",request="Feed"}} 3)",
        R"(rpc_client_errors_total{{peer="{}",request="Who",error="unknown_request"}} 1)"}) {
    INFO(line);
    CHECK(metrics.text().contains(fmt::format(fmt::runtime(line), pair.local) + "\n"));
  }
  CHECK(!metrics.text().contains(R"(request="Echo",error)"));
  co_await pair.finish();
}

struct NumberFeed : Feed {
  using ServerMessage = int;
};

BOTH_WORLDS("a bad message counts as an error, also if the stream's end has arrived") {
  StreamPair pair(env);
  rpc::ClientStream stream(pair.peer, NumberFeed{{1, 5}});
  co_await pair.echo();
  co_await pair.echo();  // its reply follows the end of the stream
  const Result<int> number = co_await stream.receive();
  CHECK(outcome(number) == "bad_message");
  MetricsWriter metrics;
  rpc::write_metrics(metrics, pair.peer);
  CHECK(metrics.text().contains("request=\"Feed\",error=\"bad_message\"} 1\n"));
  co_await pair.finish();
}

}  // namespace piccolo::service_test::operation
