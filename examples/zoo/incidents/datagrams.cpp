// Three programs that trust what their datagrams, or their monotonic clock, tell them.

#include <array>
#include <cstring>
#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "echo/parts.hpp"
#include "incidents/specimens.hpp"
#include "piccolo/piccolo.hpp"
#include "twins.hpp"

namespace piccolo::zoo {
namespace {

using std::chrono::milliseconds;

enum class DatagramMistake : std::uint8_t { none, only_pings, fixed_size, monotonic_lease };

// Each datagram begins with a number, which the server sends back.
using Number = std::uint64_t;

Task<Result<DatagramSocket>> bind_at_last(Env& env, std::uint16_t port) {
  for (;;) {
    auto socket = env.network.bind_datagram(Endpoint(Address::any(Address::Family::v4), port));
    if (socket) co_return std::move(socket);
    const auto slept = co_await env.clock.sleep_for(retry_pause);
    if (!slept) co_return failure(slept.error());
  }
}

Task<void> send_back(Env& env, std::function<void()> received) {
  auto socket = co_await bind_at_last(env, echo_port);
  std::array<std::byte, sizeof(Number)> number{};
  while (socket) {
    const auto got = co_await socket->receive_from(number);
    if (!got) co_return;
    if (received) received();
    co_await socket->send_to(number, got->from);
  }
}

Task<void> send_number(DatagramSocket& socket, Endpoint to, Number number, std::size_t size) {
  std::vector<std::byte> bytes(size);
  std::memcpy(bytes.data(), &number, sizeof number);
  co_await socket.send_to(bytes, to);
}

Task<Result<Number>> receive_number(Env& env, DatagramSocket& socket, Duration timeout) {
  std::array<std::byte, sizeof(Number)> bytes{};
  const auto got = co_await with_timeout(env.clock, timeout, socket.receive_from(bytes));
  if (!got) co_return failure(got.error());
  Number number = 0;
  std::memcpy(&number, bytes.data(), sizeof number);
  co_return number;
}

// ---- a failure detector over UDP, beside requests over TCP ----

constexpr Duration ping_period = milliseconds(20);
constexpr int missed_max = 25;

struct Detector {
  int missed = 0;
  std::deque<TimePoint> answers;  // the latest ones, for the invariant
  bool was_wrong = false;
};
constexpr std::size_t answers_of_a_live_server = 6;

Task<void> ping(Env& env, Endpoint server, Detector& detector) {
  auto socket = co_await bind_at_last(env, 0);
  while (socket) {
    const TimePoint next = env.clock.now() + ping_period;
    co_await send_number(*socket, server, 0, sizeof(Number));
    const auto pong = co_await receive_number(env, *socket, ping_period);
    detector.missed = pong ? 0 : detector.missed + 1;
    if (detector.missed == missed_max) {
      env.probes.reached("the server is declared dead");
      detector.was_wrong = detector.answers.size() == answers_of_a_live_server &&
                           env.clock.now() - detector.answers.front() < missed_max * ping_period;
    }
    // Another port may take another path, past datagrams that are held up.
    if (!pong && detector.missed % 8 == 0) socket = co_await bind_at_last(env, 0);
    const auto slept = co_await env.clock.sleep_until(next);
    if (!slept) co_return;
  }
}

Task<void> use_and_watch(Env& env, Endpoint server, Detector& detector, DatagramMistake mistake) {
  Scope scope(env.executor);
  scope.spawn(ping(env, server, detector));
  Line line{server.address.to_string(), Stream()};
  for (;;) {
    Frame request;
    const auto answer = co_await call(env, line, std::move(request));
    if (answer) {
      detector.answers.push_back(env.clock.now());
      if (detector.answers.size() > answers_of_a_live_server) detector.answers.pop_front();
      // Here it is: only a pong counts as a sign of life.
      if (mistake != DatagramMistake::only_pings) detector.missed = 0;
    }
    const auto slept = co_await env.clock.sleep_for(ping_period);
    if (!slept) break;
  }
  co_await scope.join();
}

Task<void> serve_both_protocols(Env& env) {
  Scope scope(env.executor);
  scope.spawn(send_back(env, nullptr));
  scope.spawn(serve(env, echo_frames));
  co_await scope.join();
}

void build_detector(sim::Simulation& sim, DatagramMistake mistake) {
  auto& detector = sim.keep<Detector>();
  const HostId host = sim.add_host("s1");
  sim.add_node(host, "s1", serve_both_protocols);
  const Endpoint server(sim.world().host_address(host), echo_port);
  sim.add_client("c1", [server, &detector, mistake](Env& env) {
    return use_and_watch(env, server, detector, mistake);
  });
  sim.never("a server that answers is declared dead", [&detector] { return detector.was_wrong; });
  sim.sometimes("the server is declared dead");
}

// ---- an upload in datagrams, beside heartbeats ----

constexpr Number chunk = 0;  // the heartbeats count from 1

// `stalled` counts the heartbeats that were answered since the last chunk arrived.
Task<void> upload(Env& env, Endpoint server, int& stalled, DatagramMistake mistake) {
  auto socket = co_await bind_at_last(env, 0);
  for (Number beat = 1; socket; ++beat) {
    // Here it is: the size of the chunks never falls.
    const bool tries_less = stalled >= 3 && mistake != DatagramMistake::fixed_size;
    const std::size_t size = tries_less ? 32 : 600;
    co_await send_number(*socket, server, chunk, size);
    co_await send_number(*socket, server, beat, sizeof(Number));
    for (;;) {
      const auto got = co_await receive_number(env, *socket, milliseconds(500));
      if (!got) break;
      if (*got == chunk) stalled = 0;
      if (*got != beat) continue;
      ++stalled;
      break;
    }
    const auto slept = co_await env.clock.sleep_for(milliseconds(10));
    if (!slept) co_return;
  }
}

void build_upload(sim::Simulation& sim, DatagramMistake mistake) {
  auto& stalled = sim.keep<int>(0);
  const HostId host = sim.add_host("s1");
  sim.add_node(host, "s1", [](Env& env) { return send_back(env, nullptr); });
  const Endpoint server(sim.world().host_address(host), echo_port);
  sim.add_client("c1", [server, &stalled, mistake](Env& env) {
    return upload(env, server, stalled, mistake);
  });
  sim.always("the upload advances while heartbeats pass", [&stalled] { return stalled < 32; });
}

// ---- a lease ----

constexpr Duration lease_time = milliseconds(1000);
constexpr Duration lease_time_used = milliseconds(800);  // clocks drift by up to 10 %

struct Lease {
  TimePoint asked;
  WallTime asked_on_wall;
};

bool is_valid(Env& env, const Lease& lease, DatagramMistake mistake) {
  const Duration passed = env.clock.now() - lease.asked;
  if (passed >= lease_time_used) return false;
  // Here it is: the monotonic clock does not count the time in which the machine was suspended.
  if (mistake == DatagramMistake::monotonic_lease) return true;
  const Duration passed_on_wall = env.clock.wall_now() - lease.asked_on_wall;
  return std::chrono::abs(passed_on_wall - passed) < std::chrono::microseconds(10);
}

Task<void> hold_lease(Env& env, std::function<void()> use, DatagramMistake mistake) {
  auto socket = co_await bind_at_last(env, 0);
  Draws numbers = env.random.stream("requests");
  std::optional<Lease> lease;
  while (socket) {
    const auto grantor = co_await env.network.resolve("grantor", echo_port);
    const Lease wanted{env.clock.now(), env.clock.wall_now()};
    const Number request = numbers.next();
    if (grantor) co_await send_number(*socket, grantor->front(), request, sizeof(Number));
    Result<Number> got = request + 1;
    while (got && *got != request) got = co_await receive_number(env, *socket, milliseconds(500));
    if (got) lease = wanted;
    const auto slept = co_await env.clock.sleep_for(milliseconds(100));
    if (!slept) co_return;
    if (lease && is_valid(env, *lease, mistake)) use();
  }
}

void build_lease(sim::Simulation& sim, DatagramMistake mistake) {
  auto& expiry = sim.keep<TimePoint>();
  auto& was_late = sim.keep<bool>(false);
  const auto use = [&] { was_late = was_late || sim.world().now() >= expiry; };
  const auto grant = [&] { expiry = sim.world().now() + lease_time; };
  sim.add_node(sim.add_host("n1"), "n1",
               [use, mistake](Env& env) { return hold_lease(env, use, mistake); });
  sim.add_client("grantor", [grant](Env& env) { return send_back(env, grant); });
  sim.never("an expired lease is used", [&was_late] { return was_late; });
}

}  // namespace

Specimen blocked_udp() {
  return twins(
      incident("blocked-udp", "a failure detector ignores answers over TCP while UDP is blocked",
               "filter"),
      "a server that answers is declared dead", DatagramMistake::only_pings, build_detector);
}

Specimen large_packets() {
  return twins(incident("large-packets",
                        "an upload never tries smaller packets while large ones vanish", "filter"),
               "the upload advances while heartbeats pass", DatagramMistake::fixed_size,
               build_upload);
}

Specimen suspended_lease() {
  return twins(incident("suspended-lease", "a lease on the monotonic clock outlives a suspension",
                        "crash,pause,clock-drift,suspend"),
               "an expired lease is used", DatagramMistake::monotonic_lease, build_lease);
}

}  // namespace piccolo::zoo
