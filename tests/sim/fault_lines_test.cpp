// The effect of each line in a fault list: its hosts, its direction and its end.

#include <fmt/format.h>

#include <array>
#include <map>

#include "cluster.hpp"
#include "faults/fault_schedule.hpp"
#include "piccolo/core/network.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/sim/fault_plan.hpp"
#include "property.hpp"

namespace piccolo::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint16_t line_port = 9;
constexpr std::uint32_t line_hosts = 4;

Endpoint any_address(std::uint16_t at) { return Endpoint(Address::any(Address::Family::v4), at); }

// Arrival times of all datagrams. Any effect of a link changes them.
struct Postbox {
  std::map<std::pair<HostId, HostId>, std::string> arrivals;
};

Task<void> collects(Env& env, Postbox* box, HostId self, std::uint8_t second) {
  DatagramSocket socket = std::move(env.network.bind_datagram(any_address(line_port)).value());
  std::array<std::byte, 2> buffer{};
  const std::span<std::byte> space(buffer);
  for (;;) {
    const auto got = co_await socket.receive_from(space);
    if (!got) co_return;
    if (static_cast<std::uint8_t>(buffer[1]) != second) continue;
    const auto from = static_cast<HostId>(buffer[0]);
    box->arrivals[{from, self}] += format_duration(env.clock.now().time_since_epoch()) + " ";
  }
}

// Sends to all other hosts once a second.
Task<void> sends_to_all(Env& env, HostId self, std::vector<Endpoint> to) {
  DatagramSocket socket = std::move(env.network.bind_datagram(any_address(0)).value());
  for (std::uint8_t second = 1; second <= 6; ++second) {
    co_await env.clock.sleep_until(TimePoint(seconds(second)));
    const std::array<std::byte, 2> bytes{static_cast<std::byte>(self),
                                         static_cast<std::byte>(second)};
    const std::span<const std::byte> data(bytes);
    for (const Endpoint& target : to) co_await socket.send_to(data, target);
  }
}

void populate(World& world, Postbox& box, std::uint8_t second) {
  for (HostId host = 0; host < line_hosts; ++host) world.add_host(fmt::format("n{}", host + 1));
  for (HostId host = 0; host < line_hosts; ++host) {
    std::vector<Endpoint> others;
    for (HostId other = 0; other < line_hosts; ++other) {
      if (other != host) others.emplace_back(world.host_address(other), line_port);
    }
    world.start(world.add_process(
        host, "in", [&box, host, second](Env& env) { return collects(env, &box, host, second); }));
    world.start(world.add_process(
        host, "out", [host, others](Env& env) { return sends_to_all(env, host, others); }));
  }
}

Postbox posted(const std::string& line, std::uint8_t second) {
  World world(1, WorldOptions());
  Postbox box;
  populate(world, box, second);
  const FaultScene scene = FaultScene::of(world, seconds(30));
  FaultPlan plan;
  if (!line.empty()) plan.push_back(parse_fault(line, scene).value());
  FaultSchedule schedule(world, plan, scene, nullptr);
  world.run_until(TimePoint(seconds(60)));
  REQUIRE_FALSE(world.failure().has_value());
  return box;
}

// The directions in which the fault changed the arrivals: "12 21".
std::string directions(const std::string& line, std::uint8_t second) {
  Postbox with = posted(line, second);
  Postbox without = posted("", second);
  std::string text;
  for (const auto& [direction, when] : without.arrivals) {
    if (with.arrivals[direction] == when) continue;
    text +=
        fmt::format("{}{}{}", text.empty() ? "" : " ", direction.first + 1, direction.second + 1);
  }
  return text;
}

struct Line {
  const char* line;
  const char* directions;
};

constexpr const char* all_directions = "12 13 14 21 23 24 31 32 34 41 42 43";
// The fault lasts from 1.5 s to 3.5 s.
constexpr std::array line_samples{
    Line{"1.5s cut n1 -> n2 for 2s", "12"},
    Line{"1.5s cut n2 -> n1 for 2s", "21"},
    Line{"1.5s partition n1 <-> n2 for 2s", "12 21"},
    Line{"1.5s isolate n3 for 2s", "13 23 31 32 34 43"},
    Line{"1.5s split n1,n2 from the others for 2s", "13 14 23 24 31 32 41 42"},
    Line{"1.5s leave only a ring for 2s", "13 24 31 42"},
    Line{"1.5s delay n1 -> n3 by 150ms for 2s", "13"},
    Line{"1.5s delay n1 <-> n3 by 150ms for 2s", "13 31"},
    Line{"1.5s lose 100% n4 -> n1 for 2s", "41"},
    Line{"1.5s lose 100% n4 <-> n1 for 2s", "14 41"},
    Line{"1.5s duplicate 100% n1 -> n2 for 2s", "12"},
    Line{"1.5s duplicate 100% n1 <-> n2 for 2s", "12 21"},
    Line{"1.5s reorder 100% n1 -> n2 by up to 10ms for 2s", "12"},
    Line{"1.5s reorder 100% n1 <-> n2 by up to 10ms for 2s", "12 21"},
    Line{"1.5s delay all links by 150ms for 2s", all_directions},
    Line{"1.5s delay all links by 1ms and up to 50ms more for 2s", all_directions},
    Line{"1.5s delay all links by 1ms and rarely up to 50ms more for 2s", all_directions},
    Line{"1.5s lose 100% on all links for 2s", all_directions},
    Line{"1.5s duplicate 100% on all links for 2s", all_directions},
    Line{"1.5s reorder 100% on all links by up to 10ms for 2s", all_directions},
    Line{"1.5s throttle all links to 100B/s for 2s", all_directions},
    Line{"1.5s hold n3 -> n2 for 2s", "32"},
    Line{"1.5s hold n3 <-> n2 for 2s", "23 32"},
    Line{"1.5s throttle n1 -> n2 to 100B/s for 2s", "12"},
    Line{"1.5s throttle n1 <-> n2 to 100B/s for 2s", "12 21"}};

}  // namespace

TEST_CASE("a line about a link affects only its directions and ends") {
  for (const Line& each : line_samples) {
    INFO(each.line);
    CHECK(directions(each.line, 1) == "");
    CHECK(directions(each.line, 3) == each.directions);
    CHECK(directions(each.line, 4) == "");
  }
}

TEST_CASE("every line about a link is tested in both directions") {
  for (const FaultKind kind :
       {FaultKind::partition, FaultKind::delay, FaultKind::loss, FaultKind::duplicate,
        FaultKind::reorder, FaultKind::hold, FaultKind::throttle}) {
    std::array<bool, 8> tried{};
    for (const Line& each : line_samples) {
      World world(1, WorldOptions());
      Postbox box;
      populate(world, box, 0);
      const Fault fault = parse_fault(each.line, FaultScene::of(world, seconds(30))).value();
      if (fault.kind == kind) tried.at(fault.form) = true;
    }
    INFO(fault_kind_name(kind));
    for (std::size_t form = 0; form < fault_lines(kind).size(); ++form) CHECK(tried.at(form));
  }
}

TEST_CASE("a swizzle isolates each of its hosts, and ends in time") {
  const std::string line = "1.5s swizzle n1 for 4s #5";
  std::string all;
  for (std::uint8_t second = 1; second <= 6; ++second) all += directions(line, second) + "|";
  CHECK(all == "||12 13 14 21 31 41|12 13 14 21 31 41|||");
}

namespace {

// Looks up n2 after this number of seconds.
Task<void> looks_up_at(Env& env, int second, std::string* found) {
  co_await env.clock.sleep_until(TimePoint(seconds(second)));
  const auto answer = co_await env.network.resolve("n2", 80);
  const Duration took = env.clock.now() - TimePoint(seconds(second));
  *found = answer ? answer->front().to_string() : error_name(answer.error());
  *found += " after " + format_duration(took);
}

std::vector<std::string> lookups(const std::string& line) {
  World world(1, WorldOptions());
  std::vector<std::string> found(5);
  for (const char* const name : {"n1", "n2", "n3"}) world.add_host(name);
  for (int second = 1; second <= 5; ++second) {
    std::string* const into = &found[static_cast<std::size_t>(second - 1)];
    world.start(world.add_process(
        0, "asks", [second, into](Env& env) { return looks_up_at(env, second, into); }));
  }
  const FaultScene scene = FaultScene::of(world, seconds(30));
  FaultSchedule schedule(world, {parse_fault(line, scene).value()}, scene, nullptr);
  world.run_until(TimePoint(seconds(30)));
  return found;
}

}  // namespace

TEST_CASE("a name is unknown, unanswered, slow or moved until the fault ends") {
  using Answers = std::vector<std::string>;
  const std::string right = "10.0.0.2:80 after 500us";
  const auto between = [&](const std::string& wrong) {
    return Answers{right, wrong, wrong, right, right};
  };
  CHECK(lookups("1.5s name n2 is unknown for 2s") == between("host_not_found after 500us"));
  CHECK(lookups("1.5s name n2 is not answered for 2s") == between("10.0.0.2:80 after 5.0005s"));
  CHECK(lookups("1.5s name n2 is answered 250ms late for 2s") ==
        between("10.0.0.2:80 after 250.5ms"));
  CHECK(lookups("1.5s name n2 leads to n3 for 2s") == between("10.0.0.3:80 after 500us"));
  CHECK(lookups("1.5s name n3 is unknown for 2s") == Answers(5, right));
}

// One line per form that always finds a target.
TEST_CASE("every listed form of a fault takes effect in a cluster that passes") {
  const std::array biting{"2s n1 refuses connections for 8s",
                          "2s hang up (RST) on a stream n1 <-> n2 #1",
                          "2s hang up (FIN) on a stream n1 <-> n2 #1",
                          "2s kill n1, restart in 5s",
                          "2s power off n1, back in 5s",
                          "2s swizzle n1,n2 for 8s #1",
                          "2s pause n1 for 8s",
                          "2s drift the clock of n1 by 20000ppm for 8s",
                          "2s restart n1 with its port taken for 8s",
                          "0s n1 has no descriptors for 9s",
                          "2s short reads and writes on n1 for 8s",
                          "0s cut n1 -> n2 for 9s",
                          "0s hold n1 <-> n2 for 9s"};
  for (const char* const line : biting) {
    INFO(line);
    Cluster cluster(3);
    cluster.scenario.heal = sim::Heal::all;
    cluster.scenario.listed = {ListedFault{"here", line}};
    const FaultKind kind = fault_kind_of(line).value();
    FaultCount count;
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
      const sim::RunResult run = cluster.run(seed);
      CHECK_FALSE(run.violation.has_value());
      count.injected += run.totals.faults[kind].injected;
      count.observed += run.totals.faults[kind].observed;
    }
    CHECK(count.injected >= 7);
    CHECK(count.observed > 0);
  }
}

namespace {

Task<void> holds_streams(Env& env) {
  Listener listener = std::move(env.network.listen(any_address(80)).value());
  std::vector<Stream> streams;
  for (;;) {
    auto stream = co_await listener.accept();
    if (!stream) co_return;
    streams.push_back(std::move(*stream));
  }
}

Task<void> reads_once(Env& env, Endpoint server, std::string* outcome) {
  auto connected = co_await env.network.connect(server);
  Stream stream = std::move(connected.value());
  std::array<std::byte, 1> buffer{};
  const std::span<std::byte> space(buffer);
  const auto got = co_await stream.read_some(space);
  *outcome = got ? std::to_string(*got) : error_name(got.error());
  *outcome += " at " + format_duration(env.clock.now().time_since_epoch());
}

std::string hung_up(const std::string& line) {
  World world(1, WorldOptions());
  std::string outcome;
  for (const char* const name : {"n1", "n2"}) world.add_host(name);
  const Endpoint server(world.host_address(1), 80);
  world.start(world.add_process(1, "server", [](Env& env) { return holds_streams(env); }));
  world.start(world.add_process(
      0, "client", [&, server](Env& env) { return reads_once(env, server, &outcome); }));
  const FaultScene scene = FaultScene::of(world, seconds(30));
  FaultSchedule schedule(world, {parse_fault(line, scene).value()}, scene, nullptr);
  world.run_until(TimePoint(seconds(30)));
  return outcome;
}

}  // namespace

TEST_CASE("a hang-up line uses the RST or FIN that it names") {
  CHECK(hung_up("2s hang up (RST) on a stream n1 <-> n2 #3") == "connection_reset at 2s");
  CHECK(hung_up("2s hang up (FIN) on a stream n1 <-> n2 #3") == "0 at 2s");
  CHECK(hung_up("2s hang up (FIN) on a stream n2 <-> n1 #3") == "0 at 2s");
}

namespace {

Task<void> listens_each_second(Env& env, std::vector<std::string>* outcomes) {
  for (int second = 1; second <= 5; ++second) {
    co_await env.clock.sleep_until(TimePoint(seconds(second)));
    const auto listener = env.network.listen(any_address(80));
    outcomes->push_back(listener ? "ok" : error_name(listener.error()));
  }
}

}  // namespace

TEST_CASE("a line takes a port only on its host and for its time") {
  World world(1, WorldOptions());
  std::array<std::vector<std::string>, 2> outcomes;
  for (HostId host = 0; host < 2; ++host) {
    world.add_host(fmt::format("n{}", host + 1));
    world.start(world.add_process(
        host, "p", [&, host](Env& env) { return listens_each_second(env, &outcomes[host]); }));
  }
  const FaultScene scene = FaultScene::of(world, seconds(30));
  const Fault fault = parse_fault("1.5s take port 80 of n1 for 2s", scene).value();
  FaultSchedule schedule(world, {fault}, scene, nullptr);
  world.run_until(TimePoint(seconds(30)));
  using Outcomes = std::vector<std::string>;
  CHECK(outcomes[0] == Outcomes{"ok", "address_in_use", "address_in_use", "ok", "ok"});
  CHECK(outcomes[1] == Outcomes(5, "ok"));
}

}  // namespace piccolo::test
