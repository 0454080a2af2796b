// Two programs that expect both ends of a connection, and the path between them, to agree that it
// exists.

#include "echo/parts.hpp"
#include "incidents/specimens.hpp"
#include "piccolo/piccolo.hpp"
#include "twins.hpp"

namespace piccolo::zoo {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

enum class ConnectionMistake : std::uint8_t { none, only_keepalive, endless_session };

// ---- a client that keeps its connection between requests ----

Task<Result<Frame>> ask_on_kept_stream(Env& env, Line& line, ConnectionMistake mistake) {
  Frame request;
  if (mistake != ConnectionMistake::only_keepalive)
    co_return co_await call(env, line, std::move(request));
  // Here it is: keepalive replaces the timeout, but it does not run while data is unacknowledged.
  const auto opened = co_await open_line(env, line);
  if (!opened) co_return failure(opened.error());
  KeepAlive how;
  how.enabled = true;
  how.idle = seconds(2);
  how.interval = seconds(1);
  how.probes = 3;
  if (const auto set = line.stream.set_keep_alive(how); !set) co_return failure(set.error());
  co_return co_await ask(line.stream, std::move(request));
}

Task<void> ask_now_and_then(Env& env, Progress& progress, ConnectionMistake mistake) {
  Line line{"s1", Stream()};
  for (;;) {
    const auto answer = co_await ask_on_kept_stream(env, line, mistake);
    if (answer) {
      progress.made(0);
    } else {
      line.stream.close();
    }
    const auto slept = co_await env.clock.sleep_for(milliseconds(900));
    if (!slept) co_return;
  }
}

// The server is on a host that never fails, because one that returns with a new address would
// leave the same connection behind.
void build_pool(sim::Simulation& sim, ConnectionMistake mistake) {
  const HostId host = sim.add_host("n1");
  Progress& progress =
      Progress::expect(sim, "the client gets answers", std::vector{host}, seconds(120));
  sim.add_node(host, "n1",
               [&progress, mistake](Env& env) { return ask_now_and_then(env, progress, mistake); });
  sim.add_client("s1", [](Env& env) { return serve(env, echo_frames); });
}

// ---- a server that allows one session for each client ----

struct Logins {
  bool has_session = false;
  int turned_away = 0;  // in a row
};

Task<void> keep_session(Env& env, Stream stream, Logins& logins, ConnectionMistake mistake) {
  logins.turned_away = logins.has_session ? logins.turned_away + 1 : 0;
  if (logins.has_session) co_return;
  logins.has_session = true;
  // Here it is: only a FIN or a reset ends the session.
  const Duration timeout =
      mistake == ConnectionMistake::endless_session ? Duration::max() : milliseconds(200);
  for (;;) {
    const auto report = co_await with_timeout(env.clock, timeout, read_frame(stream));
    if (!report) break;
  }
  logins.has_session = false;
}

Task<void> report_regularly(Env& env, Endpoint server) {
  Stream stream;
  for (;;) {
    if (stream.is_open()) {
      Frame report;
      const auto sent = co_await write_frame(stream, std::move(report));
      if (!sent) stream.close();
    } else {
      auto connected = co_await env.network.connect(server);
      if (connected) stream = std::move(*connected);
    }
    const auto slept = co_await env.clock.sleep_for(milliseconds(25));
    if (!slept) co_return;
  }
}

void build_sessions(sim::Simulation& sim, ConnectionMistake mistake) {
  auto& logins = sim.keep<Logins>();
  const HostId host = sim.add_host("s1");
  sim.add_node(host, "s1", [&logins, mistake](Env& env) {
    logins = Logins();
    return serve(env, [&logins, mistake](Env& on, Stream stream) {
      return keep_session(on, std::move(stream), logins, mistake);
    });
  });
  const Endpoint server(sim.world().host_address(host), echo_port);
  sim.add_client("c1", [server](Env& env) { return report_regularly(env, server); });
  sim.never("the client is locked out", [&logins] { return logins.turned_away >= 10; });
  sim.sometimes("a login is turned away", [&logins] { return logins.turned_away > 0; });
}

}  // namespace

Specimen forgotten_flow() {
  return twins(incident("forgotten-flow",
                        "a request without a timeout hangs on a connection that a gateway forgot",
                        "dead-flow"),
               "the client gets answers", ConnectionMistake::only_keepalive, build_pool);
}

Specimen one_sided_reset() {
  return twins(incident("one-sided-reset",
                        "the session of a client whose end was reset locks it out", "filter"),
               "the client is locked out", ConnectionMistake::endless_session, build_sessions);
}

}  // namespace piccolo::zoo
