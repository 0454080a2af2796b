// Faults that begin at a step of a program.

#include <fmt/format.h>

#include <set>

#include "catch.hpp"
#include "faults/fault_schedule.hpp"
#include "piccolo/sim/fault_plan.hpp"
#include "piccolo/sim/run_world.hpp"

namespace piccolo::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Each second: appends, reaches a probe, and syncs 100 ms later.
Task<void> writes(Env& env) {
  Result<File> file = co_await env.storage.open("log", OpenMode::create);
  const std::array<std::byte, 3> record{};
  for (int second = 1; second <= 9; ++second) {
    const auto slept = co_await env.clock.sleep_until(TimePoint(seconds(second)));
    if (!slept) co_return;
    co_await file->append(std::span<const std::byte>(record));
    env.probes.reached("appended");
    co_await env.clock.sleep_for(milliseconds(100));
    co_await file->sync();
  }
}

struct Times final : FaultSchedule::Listener {
  void fault_began(const Fault& fault, TimePoint until) override {
    CHECK((until - now()) == fault.lasting);
    began = rounded(now());
  }
  void fault_ended(const Fault& /*fault*/) override { ended = rounded(now()); }
  TimePoint now() const { return world->now(); }
  // Operations on files take less than 50 ms.
  static std::string rounded(TimePoint time) {
    return format_duration(time.time_since_epoch() / milliseconds(50) * milliseconds(50));
  }

  const World* world = nullptr;
  std::string began = "never";
  std::string ended = "never";
};

// When the fault begins and ends, in steps of 50 ms.
std::string times(std::string_view line) {
  Times times;
  std::optional<FaultSchedule> schedule;
  World world(1, WorldOptions());
  times.world = &world;
  for (const char* const name : {"n1", "n2"}) {
    const HostId host = world.add_host(name);
    world.start(world.add_process(host, name, writes));
  }
  const FaultScene scene = FaultScene::of(world, seconds(10));
  schedule.emplace(world, FaultPlan{parse_fault(line, scene).value()}, scene, &times);
  world.add_observer(*schedule);
  world.run_until(TimePoint(seconds(10)));
  CHECK(schedule->missed().size() == (times.began == "never" ? 1 : 0));
  return times.began + " to " + times.ended;
}

std::string wrong(const std::string& line) {
  FaultScene scene;
  scene.hosts = scene.processes = {"n1", "n2"};
  scene.host_of = {0, 1};
  scene.duration = seconds(10);
  const auto fault = parse_fault(line, scene);
  return fault ? "" : fault.error();
}

}  // namespace

TEST_CASE("a fault begins at a step of its host or process") {
  CHECK(times("pause n1 for 2s at its next append") == "1s to 3s");
  CHECK(times("pause n1 for 2s at its next sync") == "1.1s to 3.1s");
  CHECK(times("pause n2 for 2s at its 3rd sync") == "3.1s to 5.1s");
  CHECK(times("4.5s pause n1 for 2s at its 2nd sync") == "6.1s to 8.1s");
  CHECK(times("isolate n1 for 1s 200ms after its next sync") == "1.3s to 2.3s");
  CHECK(times("2.5s isolate n1 for 1s when \"appended\"") == "3s to 4s");
  CHECK(times("isolate n1 for 1s at its 2nd \"appended\"") == "2s to 3s");
}

TEST_CASE("a fault without its step never begins") {
  CHECK(times("pause n1 for 2s at its 10th sync") == "never to never");
  // In time, but the fault would begin after all faults have ended.
  CHECK(times("pause n1 for 2s 2s after its 9th sync") == "never to never");
  CHECK(times("pause n1 for 2s at its next rename") == "never to never");
  CHECK(times("pause n1 for 2s when \"sync\"") == "never to never");
}

TEST_CASE("a fault at any step selects one of those before, and begins without it after a second") {
  std::set<std::string> all;
  for (int milli = 0; milli < 50; ++milli)
    all.insert(times(fmt::format("{}ms pause n1 for 1s at its next step", 2010 + milli)));
  // A sync; an append or a probe; the file is not created again.
  CHECK(all == std::set<std::string>{"2.1s to 3.1s", "3s to 4s", "3.05s to 4.05s"});
  CHECK(times("500ms pause n2 for 1s at its next step") == "1.5s to 2.5s");
  CHECK(times("9.15s pause n1 for 500ms at its next step") == "9.5s to 10s");
}

TEST_CASE("an invalid step of a program is refused") {
  const auto says = [](const std::string& line, const std::string& words) {
    const std::string text = wrong(line);
    INFO(text);
    return text.find(words) != std::string::npos;
  };
  CHECK(says("pause n1 for 2s at its next synk", "`synk` is not a file operation; did you"));
  CHECK(says("pause n1 for 2s when vote", "put the name of a probe in quotes"));
  CHECK(says("pause n1 for 2s at its 2rd sync", "`2rd` does not say which one"));
  CHECK(says("pause n1 for 2s at its 0th sync", "`0th` does not say which one"));
  CHECK(says("pause n1 for 2s x after its next sync", "`x`"));
  CHECK(says("leave only a ring for 1s at its next sync", "refers to no host or node"));
  CHECK(wrong("pause n1 for 2s at its 112th sync").empty());
}

}  // namespace piccolo::test
