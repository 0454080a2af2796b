// A handle heals its own fault only, even if that has already ended and a later one is in place.

#include "../lab.hpp"

namespace piccolo::test {
namespace {

struct ServedLab : Lab {
  ServedLab() : process(run(server, [this](Env& env) { return keeps(env, this); })) {}
  const ProcessId process;
};

// Whether such a fault is in place. If it is, another one is not counted as injected.
bool is_in_place(Lab& lab, FaultKind kind, const LastingFault& fault) {
  const std::uint64_t before = lab.world.fault_counts()[kind].injected;
  lab.world.inject(fault).detach();
  return lab.world.fault_counts()[kind].injected == before;
}

TEST_CASE("a handle does not end a later fault of a process that was restarted") {
  ServedLab lab;
  const auto outlasts = [&](FaultKind kind, const LastingFault& fault) {
    InjectedFault old = lab.world.inject(fault);
    lab.world.restart(lab.process);
    const InjectedFault later = lab.world.inject(fault);
    old.heal();
    return is_in_place(lab, kind, fault);
  };
  CHECK(outlasts(FaultKind::pause, Pause{lab.process}));
  CHECK(outlasts(FaultKind::no_descriptors, NoDescriptors{lab.process}));
  CHECK(outlasts(FaultKind::crash, Crash{lab.process}));
}

TEST_CASE("the handle of a crash without a target does not end an earlier crash") {
  ServedLab lab;
  const InjectedFault crash = lab.world.inject(Crash{lab.process});
  lab.world.inject(Crash{lab.process}).heal();
  CHECK_FALSE(lab.world.running(lab.process));
}

TEST_CASE("a handle does not end a later power loss") {
  ServedLab lab;
  InjectedFault old = lab.world.inject(PowerLoss{lab.server});
  lab.world.power_on(lab.server);
  const InjectedFault later = lab.world.inject(PowerLoss{lab.server});
  old.heal();
  CHECK_FALSE(lab.world.powered(lab.server));
}

TEST_CASE("a handle does not end an equal fault that replaced its own") {
  ServedLab lab;
  InjectedFault old_drift = lab.world.inject(ClockDrift{lab.client, 100'000});
  const InjectedFault drift = lab.world.inject(ClockDrift{lab.client, 100'000});
  InjectedFault old_trouble = lab.world.inject(NameTrouble{lab.server, NameTrouble::What::unknown});
  const InjectedFault trouble =
      lab.world.inject(NameTrouble{lab.server, NameTrouble::What::unknown});
  old_drift.heal();
  old_trouble.heal();
  lab.run(lab.client, [](Env& env, Lab* in) -> Task<void> {
    co_await env.clock.sleep_for(milliseconds(1100));  // takes 1 s: the clock is 10 % too fast
    in->diary.note(env, format_duration(in->world.now().time_since_epoch()));
    const auto found = co_await env.network.resolve("server", 80);
    in->diary.note(env, outcome(found));
  });
  lab.run_for(seconds(2));
  REQUIRE(lab.diary.lines().size() == 2);
  CHECK(lab.diary.lines()[0] == "1.1s 1s");
  CHECK(lab.diary.lines()[1].ends_with(" host_not_found"));
}

TEST_CASE("a handle restores only the links that its fault cut, even if a host was added") {
  ServedLab lab;
  InjectedFault split = lab.world.inject(Split{{lab.server}});
  InjectedFault clog = lab.world.inject(Clog{lab.server});
  lab.world.add_host("later");
  split.heal();
  clog.heal();
  lab.run(lab.client, [](Env& env, Lab* in) { return connects(env, in); });
  lab.run_for(milliseconds(1));
  CHECK(lab.diary.lines() == Lines{"200us connected"});
}

}  // namespace
}  // namespace piccolo::test
