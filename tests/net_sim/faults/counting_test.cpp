// A fault counts as observed each time it has an effect, and never otherwise.

#include <map>

#include "../datagram_lab.hpp"

namespace piccolo::test {
namespace {

using conformance::connect_or_throw;
using conformance::write;

constexpr std::uint32_t every_packet = ppm_always;
constexpr Duration by = milliseconds(1);
constexpr std::uint64_t rate = 1'000'000;

using FaultOfLink = std::function<LastingFault(HostId from, HostId to)>;

std::map<FaultKind, FaultOfLink> counted_faults_of_links() {
  using enum FaultKind;
  return {{delay, [](HostId from, HostId to) { return Delay{from, to, by}; }},
          {partition, [](HostId from, HostId to) { return Cut{from, to}; }},
          {loss, [](HostId from, HostId to) { return Loss{from, to, every_packet}; }},
          {duplicate, [](HostId from, HostId to) { return Duplicate{from, to, every_packet}; }},
          {reorder, [](HostId from, HostId to) { return Reorder{from, to, every_packet, by}; }},
          {hold, [](HostId from, HostId to) { return Hold{from, to}; }},
          {throttle, [](HostId from, HostId to) { return Throttle{from, to, rate}; }},
          {swizzle, [](HostId from, HostId) { return Clog{from}; }},
          {power_loss, [](HostId, HostId to) { return PowerLoss{to}; }}};
}

// Sends 30 datagrams at intervals of a millisecond. The fault begins and ends between two of them.
FaultCounts counted(const FaultOfLink& fault, bool the_other_way = false) {
  Lab lab;
  const HostId from = the_other_way ? lab.server : lab.client;
  const HostId to = the_other_way ? lab.client : lab.server;
  lab.run(lab.server, [&](Env& env) { return collects(env, &lab); });
  lab.run(lab.client, [&](Env& env) { return counts(env, &lab, 30, milliseconds(1)); });
  lab.during(microseconds(9500), microseconds(19'500), fault(from, to));
  lab.run_for(milliseconds(29) + microseconds(500));
  return lab.world.fault_counts();
}

TEST_CASE("a link fault is observed once for each affected packet") {
  for (const auto& [kind, fault] : counted_faults_of_links()) {
    const FaultCounts counts = counted(fault);
    INFO(fault_kind_name(kind));
    CHECK(counts[kind].injected == 1);
    CHECK(counts[kind].observed == 10);
  }
}

TEST_CASE("a fault of the opposite direction is not observed") {
  for (const auto& [kind, fault] : counted_faults_of_links()) {
    // These affect hosts, and so both directions.
    if (kind == FaultKind::swizzle || kind == FaultKind::power_loss) continue;
    const FaultCounts counts = counted(fault, true);
    INFO(fault_kind_name(kind));
    CHECK(counts[kind].injected == 1);
    CHECK(counts[kind].observed == 0);
  }
}

TEST_CASE("effects of the link itself do not count as a fault") {
  LinkOptions options = slow_link(1000);
  options.loss_ppm = options.duplicate_ppm = options.reorder_ppm = ppm_always / 3;
  Lab lab;
  set_both(lab, options);
  lab.world.inject(Throttle{lab.client, lab.server, 2000})
      .detach();  // the link itself has half of that bandwidth
  lab.run(lab.server, [&](Env& env) { return collects(env, &lab); });
  lab.run(lab.client, [&](Env& env) { return counts(env, &lab, 100, milliseconds(1)); });
  lab.run_for(minutes(1));
  CHECK(lab.diary.lines().size() > 20);
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    CHECK(lab.world.fault_counts()[static_cast<FaultKind>(kind)].observed == 0);
  }
}

// Has two streams, one of which is already closed, and a datagram socket.
Task<void> has_open(Env& env, Lab* lab) {
  Stream one = co_await connect_or_throw(env, lab->at_server());
  Stream other = co_await connect_or_throw(env, lab->at_server());
  DatagramSocket socket = bind_or_throw(env, Endpoint(Address::any(Address::Family::v4), 0));
  other.close();
  co_await env.clock.sleep_for(minutes(60));
}

TEST_CASE("a crash of an idle server is observed, because it closes the listener") {
  Lab lab;
  const ProcessId server = lab.run(lab.server, [&](Env& env) { return echoes(env, &lab); });
  lab.world.at(at(seconds(1)), [&] { lab.world.kill(server); });
  lab.run_for(seconds(2));
  CHECK(lab.world.fault_counts()[FaultKind::crash].observed == 1);
}

TEST_CASE("a crash is observed once for each stream and socket that it closes") {
  Lab lab;
  lab.run(lab.server, [&](Env& env) { return echoes(env, &lab); });
  const ProcessId client = lab.run(lab.client, [&](Env& env) { return has_open(env, &lab); });
  lab.world.at(at(seconds(1)), [&] {
    lab.world.kill(client);
    lab.world.kill(client);
  });
  lab.run_for(seconds(2));
  CHECK(lab.world.fault_counts()[FaultKind::crash].injected == 1);
  CHECK(lab.world.fault_counts()[FaultKind::crash].observed == 2);
}

TEST_CASE("a refusal is observed once for each connect that would have succeeded") {
  Lab lab;
  lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
  for (const int when : {1, 2, 3, 4, 5}) {
    lab.world.at(at(milliseconds(when)),
                 [&] { lab.run(lab.client, [](Env& env, Lab* in) { return connects(env, in); }); });
  }
  // Refused because nobody listens on the port, not by the fault.
  lab.world.at(at(milliseconds(3)), [&] {
    lab.run(lab.client, [](Env& env, Lab* in) { return connects(env, in, Duration(0), 81); });
  });
  lab.during(microseconds(1500), microseconds(4500), Refuse{lab.server});
  lab.run_for(seconds(1));
  CHECK(lab.world.fault_counts()[FaultKind::refuse].injected == 1);
  CHECK(lab.world.fault_counts()[FaultKind::refuse].observed == 3);
}

TEST_CASE("a single refused connect is selected by its number") {
  for (const int nth : {1, 3, 6}) {
    Lab lab;
    lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
    for (const int when : {10, 20, 30, 40, 50}) {
      lab.world.at(at(milliseconds(when)), [&] {
        lab.run(lab.client, [](Env& env, Lab* in) { return connects(env, in); });
      });
    }
    lab.world.inject(RefuseConnect{lab.client, lab.server, static_cast<std::uint64_t>(nth)});
    lab.world.inject(RefuseConnect{lab.server, lab.client, 2});
    lab.run_for(seconds(1));
    std::vector<int> refused;
    for (std::size_t line = 0; line < lab.diary.lines().size(); ++line) {
      const std::string& text = lab.diary.lines()[line];
      if (text.find("connection_refused") == std::string::npos) continue;
      refused.push_back(static_cast<int>(line) + 1);
    }
    CHECK(refused == (nth > 5 ? std::vector<int>() : std::vector<int>{nth}));
    CHECK(lab.world.fault_counts()[FaultKind::refuse].injected == 2);
    CHECK(lab.world.fault_counts()[FaultKind::refuse].observed == refused.size());
  }
}

TEST_CASE("short reads and writes are observed, except those of a single byte") {
  for (const std::size_t bytes : {1U, 64U}) {
    Lab lab;
    lab.world.inject(ShortIo{lab.client}).detach();
    std::size_t calls = 0;
    lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
    lab.run(lab.client, [&](Env& env) -> Task<void> {
      return [](Env& with, Lab* in, std::size_t length, std::size_t* shorter) -> Task<void> {
        Stream stream = co_await connect_or_throw(with, in->at_server());
        const std::string text(length, 'x');
        for (int count = 0; count < 50; ++count) {
          const std::string taken = co_await write(&stream, text);
          if (taken != std::to_string(length)) ++*shorter;
        }
      }(env, &lab, bytes, &calls);
    });
    lab.run_for(seconds(1));
    CHECK(lab.world.fault_counts()[FaultKind::short_io].observed == calls);
    CHECK((calls > 0) == (bytes > 1));
  }
}

TEST_CASE("a fault without a target is not injected") {
  Lab lab;
  const ProcessId over = lab.run(lab.client, [](Env&, Lab*) -> Task<void> { co_return; });
  lab.run_for(seconds(1));
  CHECK_FALSE(lab.world.running(over));
  lab.world.kill(over);
  lab.world.inject(Pause{over}).heal();
  lab.world.inject(NoDescriptors{over}).heal();
  lab.world.inject(Hup{lab.client, lab.server, HangUp::reset, 1});
  lab.world.inject(HupAny{HangUp::reset, 1});
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    CHECK(lab.world.fault_counts()[static_cast<FaultKind>(kind)].injected == 0);
  }
}

TEST_CASE("a datagram socket cannot be bound without free descriptors") {
  Lab lab;
  const ProcessId client = lab.run(lab.client, [](Env& env, Lab* in) -> Task<void> {
    co_await env.clock.sleep_for(seconds(1));
    const auto socket = env.network.bind_datagram(Endpoint(Address::any(Address::Family::v4), 0));
    in->diary.note(env, outcome(socket));
  });
  lab.world.inject(NoDescriptors{client}).detach();
  lab.finish();
  CHECK(lab.diary.lines() == Lines{"1s too_many_files_open"});
  CHECK(lab.world.fault_counts()[FaultKind::no_descriptors].observed == 1);
}

}  // namespace
}  // namespace piccolo::test
