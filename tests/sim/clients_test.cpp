// Clients check the nodes, so faults do not affect them, except faults of the links to the nodes.

#include <fmt/format.h>

#include <array>

#include "piccolo/core/network.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "property.hpp"
#include "toy.hpp"

namespace piccolo::test {
namespace {

// Observes a client's host and process, to detect faults there.
class Witness final : public Observer {
 public:
  Witness(World& world, ProcessId client) : world_(world), client_(client) {}

  void process_started(ProcessId process) override { starts_ += process == client_ ? 1 : 0; }
  void process_ended(ProcessId process, bool killed) override {
    if (process == client_ && killed) complain("it was killed");
  }
  void complain(std::string what) {
    if (complaint_.empty()) {
      complaint_ = fmt::format("{} at {}", what, format_duration(world_.now().time_since_epoch()));
    }
  }
  std::string complaint() const {
    return starts_ == 1 ? complaint_ : fmt::format("it was started {} times", starts_);
  }
  World& world() const noexcept { return world_; }

 private:
  World& world_;
  ProcessId client_;
  int starts_ = 0;
  std::string complaint_;
};

bool binds(Env& env) {
  return env.network.bind_datagram(Endpoint(Address::any(Address::Family::v4), 7)).has_value();
}

Task<void> watches(Env& env, Witness* witness, Address other) {
  const WallTime start = env.clock.wall_now();
  for (int step = 1;; ++step) {
    const auto slept = co_await env.clock.sleep_until(TimePoint(step * milliseconds(10)));
    if (!slept) co_return;
    const Duration now = env.clock.now().time_since_epoch();
    if (now != step * milliseconds(10)) witness->complain("it overslept");
    if (now != witness->world().now().time_since_epoch()) witness->complain("its clock drifted");
    if (env.clock.wall_now() - start != now) witness->complain("its wall clock jumped");
    if (!binds(env)) witness->complain("it could not bind");
    if (step % 10 != 0) continue;
    const auto found = co_await env.network.resolve("c2", 80);
    const bool right = found && found->front().address == other;
    if (!right && !is_canceled(found.error())) witness->complain("a client's name was lost");
    step = static_cast<int>(env.clock.now().time_since_epoch() / milliseconds(10));
  }
}

Toy::Build witnessed(std::string* complaint) {
  return [complaint](Simulation& sim) {
    for (int node = 1; node <= 4; ++node) {
      const HostId host = sim.add_host(fmt::format("n{}", node));
      sim.add_node(host, fmt::format("n{}", node), [](Env& env) { return idles(env); });
    }
    World& world = sim.world();
    auto& witness = sim.keep<Witness>(world, 4U);
    world.add_observer(witness);
    const ProcessId client = sim.add_client("c1", [&witness, &world](Env& env) {
      return watches(env, &witness, world.host_address(5));
    });
    CHECK(client == 4);
    sim.add_client("c2", [](Env& env) { return idles(env); });
    sim.at_end("untouched", [&witness, complaint] {
      *complaint = witness.complaint();
      return *complaint;
    });
  };
}

}  // namespace

TEST_CASE("no fault affects the host or the process of a client") {
  FaultCounts struck;
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    std::string complaint;
    Toy toy(witnessed(&complaint), FaultSet::all(), seconds(10));
    toy.scenario.lateness = false;  // it is no fault, but the client would oversleep
    const sim::RunResult run = toy.run(seed);
    INFO("seed " << seed);
    CHECK(complaint.empty());
    CHECK_FALSE(run.violation.has_value());
    struck.add(run.totals.faults);
  }
  for (const FaultKind kind :
       {FaultKind::crash, FaultKind::pause, FaultKind::power_loss, FaultKind::clock_drift,
        FaultKind::clock_step, FaultKind::no_descriptors, FaultKind::names}) {
    INFO(fault_kind_name(kind));
    CHECK(struck[kind].injected > 20);
  }
}

namespace {

// Echoes each byte.
Task<void> echoes(Env& env) {
  auto listener = env.network.listen(Endpoint(Address::any(Address::Family::v4), 7));
  if (!listener) co_return;
  for (;;) {
    auto stream = co_await listener->accept();
    if (!stream) co_return;
    std::array<std::byte, 1> token{};
    for (;;) {
      const auto got = co_await read_exactly(*stream, token);
      if (!got) break;
      const auto sent = co_await write_all(*stream, token);
      if (!sent) break;
    }
  }
}

Task<void> asks(Env& env, Endpoint server) {
  for (;;) {
    auto stream = co_await with_timeout(env.clock, seconds(1), env.network.connect(server));
    std::array<std::byte, 1> token{};
    while (stream) {
      const auto sent = co_await with_timeout(env.clock, seconds(1), write_all(*stream, token));
      if (!sent) break;
      const auto got = co_await with_timeout(env.clock, seconds(1), read_exactly(*stream, token));
      if (!got) break;
      const auto slept = co_await env.clock.sleep_for(milliseconds(10));
      if (!slept) co_return;
    }
    const auto slept = co_await env.clock.sleep_for(milliseconds(100));
    if (!slept) co_return;
  }
}

// The most common topology: one server with clients.
void one_server(Simulation& sim) {
  const HostId host = sim.add_host("server");
  sim.add_node(host, "server", [](Env& env) { return echoes(env); });
  const Endpoint server(sim.world().host_address(host), 7);
  for (const char* const name : {"c1", "c2"}) {
    sim.add_client(name, [server](Env& env) { return asks(env, server); });
  }
}

}  // namespace

TEST_CASE("link faults affect the links between clients and nodes") {
  for (const char* const kind : {"delay", "hup", "partition", "loss", "duplicate", "reorder",
                                 "hold", "throttle", "swizzle"}) {
    INFO(kind);
    const Toy toy(one_server, FaultSet::parse(kind).value(), seconds(10));
    FaultCounts struck;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) struck.add(toy.run(seed).totals.faults);
    const FaultCount& count = struck[parse_fault_kind(kind).value()];
    CHECK(count.injected > 20);
    CHECK(count.observed > 20);
  }
}

TEST_CASE("a hang-up fault finds a stream if there is one") {
  Toy toy(one_server, FaultSet::parse("hup").value(), seconds(10));
  toy.scenario.profile.steady = true;
  toy.scenario.profile.of(FaultKind::hup).form = "any stream";
  std::uint64_t struck = 0;
  for (const std::string& line : toy.story(3)) {
    struck += line.find("fault: hang up") != std::string::npos ? 1U : 0U;
  }
  CHECK(struck > 0);
  CHECK(toy.run(3).totals.faults[FaultKind::hup].injected == struck);
}

TEST_CASE("clients can be named in link faults, but not in faults of hosts") {
  const auto verdict = [](const std::string& line) {
    Toy toy(one_server, FaultSet::none(), seconds(10));
    toy.scenario.listed = std::vector{ListedFault{"here", line}};
    return sim::complaint_about(toy.world, toy.scenario).value_or("");
  };
  for (const char* const line :
       {"2s partition server <-> c1 for 3s", "2s cut c2 -> server for 3s",
        "2s isolate server for 3s", "2s isolate c1 for 3s", "2s split c1,c2 from the others for 3s",
        "2s hang up (RST) on a stream c1 <-> server #1", "2s refuse connect 1 from c1 to server"}) {
    CHECK(verdict(line) == "");
  }
  CHECK_THAT(verdict("2s power off c1, back in 1s"), contains_text("`c1` is a client"));
  CHECK_THAT(verdict("2s refuse connect 1 from server to c1"), contains_text("`c1` is a client"));
  CHECK_THAT(verdict("2s c1 has no descriptors for 1s"), contains_text("`c1` is a client"));
}

TEST_CASE("the witness detects each kind of fault that must not affect clients") {
  const std::vector<std::pair<std::function<void(World&)>, std::string>> strikes{
      {[](World& world) { world.restart(4); }, "it was started 2 times"},
      {[](World& world) { world.inject(Pause{4}).heal_at(TimePoint(milliseconds(555))); },
       "it overslept at 555ms"},
      {[](World& world) { world.inject(ClockDrift{4, 1000}).detach(); }, "its clock drifted"},
      {[](World& world) { world.inject(ClockStep{4, seconds(1)}); }, "its wall clock jumped"},
      {[](World& world) { world.inject(NoDescriptors{4}).detach(); }, "it could not bind"},
      {[](World& world) { world.inject(NameTrouble{5, NameTrouble::What::unknown}).detach(); },
       "a client's name was lost"}};
  for (const auto& [strike, expected] : strikes) {
    std::string complaint;
    const auto build = witnessed(&complaint);
    const Toy toy([&](Simulation& sim) {
      build(sim);
      sim.world().at(TimePoint(milliseconds(515)), [&] { strike(sim.world()); });
    });
    toy.run();
    CHECK_THAT(complaint, contains_text(expected));
  }
}

}  // namespace piccolo::test
