// Invalid calls of a world abort the program with a specific message, so that no experiment
// continues with wrong settings.

#include <array>

#include "lab.hpp"
#include "unit/death.hpp"

namespace piccolo::test {
namespace {

constexpr HostId no_host = 7;
constexpr ProcessId no_process = 7;

// Invalid calls for a world with two hosts and one process.
std::string said(const std::function<void(Lab&)>& misuse) {
  return abort_message([&] {
    Lab lab;
    lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
    misuse(lab);
  });
}

using Misuses = std::vector<std::function<void(Lab&)>>;

void all_say(const Misuses& misuses, const std::string& expected) {
  for (const auto& misuse : misuses) {
    const std::string text = said(misuse);
    INFO(text);
    CHECK(text.find(expected) != std::string::npos);
  }
}

// Each of these is an invalid fault.
void all_say(const std::vector<LastingFault>& faults, const std::string& expected) {
  Misuses misuses;
  for (const LastingFault& fault : faults) {
    misuses.emplace_back([fault](Lab& in) { in.world.inject(fault).detach(); });
  }
  all_say(misuses, expected);
}

void all_say(const std::vector<InstantFault>& faults, const std::string& expected) {
  Misuses misuses;
  for (const InstantFault& fault : faults) {
    misuses.emplace_back([fault](Lab& in) { in.world.inject(fault); });
  }
  all_say(misuses, expected);
}

// As numbered by the lab.
constexpr HostId client_id = 0;
constexpr HostId server_id = 1;

constexpr const char* unknown_host = "no such host in this world";
constexpr const char* unknown_link = "no such host in this world";
constexpr const char* unknown_process = "no such process in this world";

TEST_CASE("every call with an unknown host aborts with its number") {
  all_say(Misuses{[](Lab& in) { in.world.power_off(no_host); },
                  [](Lab& in) { in.world.power_on(no_host); },
                  [](Lab& in) { in.world.set_tcp(no_host, TcpOptions()); },
                  [](Lab& in) { static_cast<void>(in.world.host_name(no_host)); },
                  [](Lab& in) { static_cast<void>(in.world.host_address(no_host)); }},
          unknown_host);
  all_say(std::vector<LastingFault>{Refuse{no_host}, ShortIo{no_host}, PortTaken{no_host, 80},
                                    PowerLoss{no_host}, ClockDrift{no_host, 1000},
                                    NameTrouble{no_host, NameTrouble::What::unknown}},
          unknown_host);
  all_say(
      std::vector<InstantFault>{
          ClockStep{no_host, seconds(1)}, Hup{client_id, no_host, HangUp::reset, 1},
          Hup{no_host, client_id, HangUp::reset, 1}, RefuseConnect{no_host, client_id, 1},
          RefuseConnect{client_id, no_host, 1}, Swizzle{{no_host}, seconds(1), 1}},
      unknown_host);
  all_say(std::vector<LastingFault>{NameTrouble{
              .host = client_id, .what = NameTrouble::What::moved, .moved_to = no_host}},
          "a host that exists");
  all_say(std::vector<LastingFault>{Split{{no_host}}}, "a split names a host that does not exist");
}

TEST_CASE("a link with an unknown host aborts with its number") {
  all_say(std::vector<LastingFault>{Cut{client_id, no_host}, Partition{no_host, client_id},
                                    Delay{no_host, client_id, seconds(1)},
                                    Loss{client_id, no_host, 1}, Duplicate{client_id, no_host, 1},
                                    Reorder{client_id, no_host, 1, seconds(1)},
                                    Hold{client_id, no_host}, Throttle{client_id, no_host, 1000},
                                    Clog{no_host}},
          unknown_link);
  all_say(Misuses{[](Lab& in) { in.world.set_link(in.client, no_host, LinkOptions()); }},
          unknown_link);
}

TEST_CASE("an unknown process aborts with its number") {
  all_say(Misuses{[](Lab& in) { in.world.start(no_process); },
                  [](Lab& in) { in.world.stop(no_process); },
                  [](Lab& in) { in.world.kill(no_process); },
                  [](Lab& in) { in.world.restart(no_process); },
                  [](Lab& in) { static_cast<void>(in.world.running(no_process)); },
                  [](Lab& in) { static_cast<void>(in.world.last_port(no_process)); }},
          unknown_process);
  all_say(
      std::vector<LastingFault>{Crash{no_process}, Pause{no_process}, NoDescriptors{no_process}},
      unknown_process);
}

TEST_CASE("a host cannot be cut off from itself, and a group must not be empty") {
  all_say(std::vector<LastingFault>{Cut{client_id, client_id}, Partition{server_id, server_id}},
          "a host cannot be cut off from itself");
  all_say(std::vector<LastingFault>{Split{{client_id, server_id}}, Split{}},
          "a split needs hosts on both sides");
  all_say(std::vector<LastingFault>{OnlyRing()}, "a ring needs at least four hosts");
}

// Faults of a world have handles, which prevent this. Those of a relay have none.
TEST_CASE("a link fault that was never injected cannot be healed") {
  const auto says = [](auto misuse) {
    return abort_message([&] {
      LinkModel model{LinkOptions()};
      misuse(model);
    });
  };
  CHECK_THAT(says([](LinkModel& of) { of.restore(); }),
             contains_text("cannot restore a link that is not cut"));
  const std::string expected = "that was not added";
  CHECK_THAT(says([](LinkModel& of) { of.remove({.delay = seconds(1)}); }),
             contains_text(expected));
  CHECK_THAT(says([](LinkModel& of) { of.remove({.loss_ppm = 1}); }), contains_text(expected));
  CHECK_THAT(says([](LinkModel& of) { of.remove({.duplicate_ppm = 1}); }), contains_text(expected));
  CHECK_THAT(says([](LinkModel& of) { of.remove({.reorder_ppm = 1}); }), contains_text(expected));
  CHECK_THAT(says([](LinkModel& of) { of.unthrottle(1000); }), contains_text(expected));
}

TEST_CASE("invalid times and amounts abort with a message") {
  all_say(std::vector<LastingFault>{Delay{client_id, server_id, -seconds(1)}},
          "a delay cannot be negative");
  all_say(Misuses{[](Lab& in) {
            in.world.inject(Delay{in.client, in.server, Duration::max()}).detach();
            in.world.inject(Delay{in.client, in.server, Duration::max()}).detach();
          }},
          "the sum of all delays is too large");
  all_say(std::vector<LastingFault>{Reorder{client_id, server_id, 1, -seconds(1)}},
          "the delay of reordered packets is negative");
  all_say(std::vector<InstantFault>{Swizzle{{client_id}, -seconds(1), 1}},
          "a swizzle cannot end before it begins");
  all_say(std::vector<InstantFault>{RefuseConnect{client_id, server_id, 0}},
          "connects are counted from 1");
  all_say(std::vector<LastingFault>{NameTrouble{server_id, NameTrouble::What::late, -seconds(1)}},
          "before it is looked up");
  all_say(std::vector<LastingFault>{NameTrouble{
              .host = server_id, .what = NameTrouble::What::moved, .moved_to = server_id}},
          "already leads to this host");
  all_say(std::vector<LastingFault>{Throttle{client_id, server_id, 0}}, "cut it instead");
  all_say(std::vector<LastingFault>{PortTaken{server_id, 0}}, "port 0 cannot be taken");
  all_say(
      std::vector<LastingFault>{ClockDrift{client_id, 100'001}, ClockDrift{client_id, INT32_MIN}},
      "drift by at most 100,000 ppm");
}

TEST_CASE("missing programs and actions and duplicate host names abort with a message") {
  all_say({[](Lab& in) { in.world.add_process(in.client, "nothing", nullptr); }},
          "a process needs a program");
  all_say({[](Lab& in) { in.world.at(TimePoint(), nullptr); }}, "an action is missing");
  all_say({[](Lab& in) { in.world.add_host("client"); }}, "two hosts have the same name");
}

// Overlapping faults that are allowed: docs/reference/faults.md.
TEST_CASE("a host can be isolated, paused or lose power twice") {
  Lab lab;
  const ProcessId process = lab.run(lab.server, [&](Env& env) { return keeps(env, &lab); });
  InjectedFault isolation = lab.world.inject(Split{{lab.server}});
  InjectedFault other_isolation = lab.world.inject(Split{{lab.server}});
  InjectedFault pause = lab.world.inject(Pause{process});
  InjectedFault other_pause = lab.world.inject(Pause{process});
  CHECK(lab.world.fault_counts()[FaultKind::pause].injected == 1);
  other_pause.heal();
  pause.heal();
  InjectedFault loss = lab.world.inject(PowerLoss{lab.server});
  InjectedFault other_loss = lab.world.inject(PowerLoss{lab.server});
  CHECK(lab.world.fault_counts()[FaultKind::power_loss].injected == 1);
  other_loss.heal();
  CHECK_FALSE(lab.world.powered(lab.server));
  lab.world.power_on(lab.server);
  lab.world.kill(process);
  CHECK(lab.world.fault_counts()[FaultKind::crash].injected == 0);
  isolation.heal();
  other_isolation.heal();
}

}  // namespace
}  // namespace piccolo::test
