// Each kind of fault takes effect: the run is different without it, and the fault is observed.

#include <map>

#include "../lab.hpp"

namespace piccolo::test {
namespace {

using conformance::read;
using conformance::write;

// Uses everything that faults can affect: reads the clock, looks up a name, listens, connects and
// echoes. Repeats this once a second for ten seconds, and reconnects after each failure.
Task<void> does_everything(Env& env, Lab* lab) {
  Stream stream;
  for (int second = 1; second <= 10; ++second) {
    co_await env.clock.sleep_until(at(seconds(second)));
    const Duration wall =
        env.clock.wall_now().time_since_epoch() - env.clock.now().time_since_epoch();
    std::string line = format_duration(wall);
    const auto found = co_await env.network.resolve("server", 80);
    line += found ? " " + found->front().to_string() : " " + error_name(found.error());
    const auto listener = env.network.listen(Endpoint(Address::any(Address::Family::v4), 81));
    line += " " + outcome(listener);
    if (!stream.is_open()) {
      auto connected = co_await env.network.connect(lab->at_server());
      line += " " + outcome(connected);
      if (connected) stream = std::move(*connected);
    }
    if (stream.is_open()) {
      const std::string sent = co_await write(&stream, "word");
      const std::string got = co_await read(&stream);
      line += " " + sent + got;
      if (got != "[word]") stream.close();
    }
    lab->diary.note(env, line);
  }
}

struct Run {
  Lines lines;
  FaultCounts counts;
  std::uint64_t events = 0;
};

struct Cast {
  Lab& lab;
  World& world;
  ProcessId client = 0;
  ProcessId server = 0;
};

Run live_through(const std::function<void(Cast&)>& inject) {
  Lab lab;
  Cast cast{lab, lab.world};
  cast.server = lab.run(lab.server, [&](Env& env) { return echoes(env, &lab); });
  cast.client = lab.run(lab.client, [&](Env& env) { return does_everything(env, &lab); });
  lab.world.at(at(milliseconds(4500)), [&] { inject(cast); });
  lab.run_for(minutes(3));
  return Run{lab.diary.lines(), lab.world.fault_counts(), lab.world.events()};
}

using Injection = std::function<void(Cast&)>;

// Lasts until the end of the world.
auto lasting(const LastingFault& fault) {
  return [fault](Cast& in) { in.world.inject(fault).detach(); };
}

auto instant(const InstantFault& fault) {
  return [fault](Cast& in) { in.world.inject(fault); };
}

// As numbered by the lab and started by `live_through`.
constexpr HostId client_host = 0;
constexpr HostId server_host = 1;
constexpr ProcessId server_process = 0;
constexpr ProcessId client_process = 1;

std::map<FaultKind, Injection> faults_of_machines() {
  return {{FaultKind::refuse,
           [](Cast& in) {
             in.world.restart(in.server);
             in.world.inject(Refuse{server_host}).detach();
           }},
          {FaultKind::hup, instant(Hup{client_host, server_host, HangUp::reset, 1})},
          {FaultKind::crash, lasting(Crash{server_process})},
          {FaultKind::power_loss, lasting(PowerLoss{server_host})},
          {FaultKind::pause, lasting(Pause{server_process})},
          {FaultKind::clock_step, instant(ClockStep{client_host, -seconds(3)})},
          {FaultKind::clock_drift, lasting(ClockDrift{client_host, 50'000})},
          {FaultKind::port_taken, lasting(PortTaken{client_host, 81})},
          {FaultKind::no_descriptors, lasting(NoDescriptors{client_process})},
          {FaultKind::short_io, lasting(ShortIo{client_host})},
          {FaultKind::names, lasting(NameTrouble{server_host, NameTrouble::What::unknown})}};
}

std::map<FaultKind, Injection> faults_of_links() {
  return {{FaultKind::delay, lasting(Delay{client_host, server_host, milliseconds(300)})},
          {FaultKind::partition, lasting(Partition{client_host, server_host})},
          {FaultKind::loss, lasting(Loss{client_host, server_host, ppm_always / 2})},
          {FaultKind::duplicate, lasting(Duplicate{client_host, server_host, ppm_always})},
          {FaultKind::reorder,
           lasting(Reorder{client_host, server_host, ppm_always, milliseconds(10)})},
          {FaultKind::hold, lasting(Hold{client_host, server_host})},
          {FaultKind::throttle, lasting(Throttle{client_host, server_host, 1000})},
          {FaultKind::swizzle, instant(Swizzle{{client_host}, seconds(5), 1})}};
}

std::map<FaultKind, Injection> all_faults() {
  auto all = faults_of_machines();
  all.merge(faults_of_links());
  return all;
}

TEST_CASE("without faults, all counts are zero") {
  const Run run = live_through([](Cast&) {});
  CHECK(run.lines.size() == 10);
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    CHECK(run.counts[static_cast<FaultKind>(kind)].injected == 0);
    CHECK(run.counts[static_cast<FaultKind>(kind)].observed == 0);
  }
}

TEST_CASE("every kind of fault changes a run and is observed") {
  const Run calm = live_through([](Cast&) {});
  const auto all = all_faults();
  // Later kinds have tests of their own, such as tests/storage/disk_fault_test.cpp.
  CHECK(all.size() == static_cast<std::size_t>(FaultKind::slow_disk));
  for (const auto& [kind, inject] : all) {
    const Run run = live_through(inject);
    INFO(fault_kind_name(kind));
    // TCP hides duplicates from programs, but not from kernels.
    if (kind == FaultKind::duplicate) {
      CHECK(run.events > calm.events);
    } else {
      CHECK(run.lines != calm.lines);
    }
    CHECK(run.counts[kind].injected > 0);
    CHECK(run.counts[kind].observed > 0);
    for (std::size_t other = 0; other < fault_kinds; ++other) {
      if (static_cast<FaultKind>(other) == kind) continue;
      CHECK(run.counts[static_cast<FaultKind>(other)].injected == 0);
      CHECK(run.counts[static_cast<FaultKind>(other)].observed == 0);
    }
  }
}

TEST_CASE("a fault that affects nobody is injected, but not observed") {
  for (const auto& [kind, inject] : all_faults()) {
    // These need a stream, or a process that runs.
    if (kind == FaultKind::hup || kind == FaultKind::refuse) continue;
    Lab lab;
    const auto sleeps = [](Env& env, Lab*) -> Task<void> {
      co_await env.clock.sleep_until(TimePoint::max());
    };
    Cast cast{lab, lab.world};
    cast.server = lab.run(lab.server, sleeps);
    cast.client = lab.run(lab.client, sleeps);
    lab.world.at(at(milliseconds(4500)), [&, strike = inject] { strike(cast); });
    lab.run_for(minutes(1));
    INFO(fault_kind_name(kind));
    CHECK(lab.world.fault_counts()[kind].injected > 0);
    CHECK(lab.world.fault_counts()[kind].observed == 0);
  }
}

TEST_CASE("names of faults can be parsed") {
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    CHECK(parse_fault_kind(fault_kind_name(kind)) == kind);
  }
  CHECK_FALSE(parse_fault_kind("gremlins").has_value());
}

}  // namespace
}  // namespace piccolo::test
