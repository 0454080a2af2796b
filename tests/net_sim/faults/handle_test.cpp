// The duration of a fault, which its handle controls.

#include "../lab.hpp"

namespace piccolo::test {
namespace {

// Whether the client can connect to the server within a millisecond.
bool reaches(Lab& lab) {
  const std::size_t before = lab.diary.lines().size();
  lab.run(lab.client, [&lab](Env& env) { return connects(env, &lab); });
  lab.run_for(milliseconds(1));
  return lab.diary.lines().size() > before;
}

struct Served : Lab {
  Served() : process(run(server, [this](Env& env) { return keeps(env, this); })) {}
  const ProcessId process;
};

TEST_CASE("a fault lasts until its handle heals it or is destroyed") {
  Served lab;
  {
    InjectedFault cut = lab.world.inject(Cut{lab.client, lab.server});
    const InjectedFault other = lab.world.inject(Cut{lab.client, lab.server});
    CHECK_FALSE(reaches(lab));
    cut.heal();
    cut.heal();  // does not heal the other one
    CHECK_FALSE(reaches(lab));
  }
  CHECK(reaches(lab));
}

TEST_CASE("a handle can be moved, and assigning to it heals its previous fault") {
  Served lab;
  InjectedFault first = lab.world.inject(Cut{lab.client, lab.server});
  InjectedFault second = std::move(first);
  first.heal();  // NOLINT(bugprone-use-after-move): it no longer has a fault
  CHECK_FALSE(reaches(lab));
  second = lab.world.inject(ShortIo{lab.server});
  CHECK(reaches(lab));
}

TEST_CASE("a detached fault is permanent, and heal_at heals a fault at a given time") {
  Served lab;
  lab.world.inject(Cut{lab.client, lab.server}).heal_at(at(seconds(1)));
  CHECK_FALSE(reaches(lab));
  lab.run_for(seconds(1));
  CHECK(reaches(lab));
  lab.world.inject(Cut{lab.client, lab.server}).detach();
  CHECK_FALSE(reaches(lab));
}

TEST_CASE("healing a fault without a target does not end another fault") {
  Served lab;
  InjectedFault pause = lab.world.inject(Pause{lab.process});
  lab.world.inject(Pause{lab.process}).heal();
  lab.run_for(milliseconds(1));
  CHECK(lab.world.tell_host(lab.server).find("paused") != std::string::npos);
  pause.heal();
  CHECK(lab.world.tell_host(lab.server).find("paused") == std::string::npos);
}

TEST_CASE("a crash and a power loss are healed by a restart") {
  Served lab;
  InjectedFault crash = lab.world.inject(Crash{lab.process});
  CHECK_FALSE(lab.world.running(lab.process));
  crash.heal();
  CHECK(lab.world.running(lab.process));
  InjectedFault loss = lab.world.inject(PowerLoss{lab.server});
  CHECK_FALSE(lab.world.powered(lab.server));
  CHECK_FALSE(lab.world.running(lab.process));
  loss.heal();
  CHECK(lab.world.powered(lab.server));
  CHECK(lab.world.running(lab.process));
}

TEST_CASE("the example in docs/reference/faults.md does what its comments say") {
  using namespace std::chrono_literals;
  Served lab;
  World& world = lab.world;
  const HostId a = lab.client;
  const HostId b = lab.server;
  const HostId host = world.add_host("other");
  const ProcessId process = lab.process;

  InjectedFault fault = world.inject(Loss{a, b, 200'000});  // loses 20% in one direction
  fault.heal();                                             // the destructor heals it too
  world.inject(Pause{process}).heal_at(TimePoint(3s));      // the world heals it at 3 s
  world.inject(Split{{host}}).detach();                     // is never healed
  world.inject(ClockStep{host, -3s});  // happens at once, so there is no handle
  world.at(TimePoint(5s), [&] { world.inject(Cut{a, b}).detach(); });  // begins at 5 s

  lab.run_for(4s);
  CHECK(reaches(lab));
  lab.run_for(2s);
  CHECK_FALSE(reaches(lab));
}

TEST_CASE("a handle may be destroyed after its world and its programs") {
  InjectedFault cut;
  InjectedFault crash;
  {
    Served lab;
    cut = lab.world.inject(Cut{lab.client, lab.server});
    crash = lab.world.inject(Crash{lab.process});
    // The action is destroyed together with the world, and so is the handle in it.
    lab.world.inject(Pause{lab.process}).heal_at(at(minutes(1)));
    lab.world.end_programs();
    crash.heal();
    CHECK_FALSE(lab.world.running(lab.process));
  }
  cut.heal();
}

}  // namespace
}  // namespace piccolo::test
