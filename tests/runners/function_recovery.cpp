// A node of `programs::add_node` is judged as in `piccolo run`: it must become ready again after
// the faults, and only a fault excuses its exit.

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <ctime>
#include <iostream>
#include <thread>

#include "piccolo/programs.hpp"

namespace {

using namespace piccolo;
using namespace std::chrono_literals;

// The server is ready while it holds a lock on a file, which ends with its process.
bool take_lock() { return ::lockf(::open("lock", O_CREAT | O_WRONLY, 0600), F_TLOCK, 0) == 0; }
int is_ready() { return take_lock() ? 1 : 0; }

int serve(int /*argc*/, char** argv) {
  const std::string flaw = argv[1];
  const bool is_first_start = ::open("pid", O_CREAT | O_EXCL | O_WRONLY, 0600) >= 0;
  if (!is_first_start && flaw == "stale file") {
    std::cerr << "the file `pid` exists\n";
    return 1;
  }
  ::sync();
  if (!is_first_start && flaw == "hangs") return ::pause();
  while (!take_lock()) std::this_thread::sleep_for(1ms);
  const bool exits = flaw.starts_with("exits with ") && ::access("exited", F_OK) != 0;
  if (!exits) return ::pause();
  std::this_thread::sleep_for(3s);
  ::open("exited", O_CREAT | O_WRONLY, 0600);
  std::cerr << "giving up\n";
  return flaw.back() - '0';
}

struct Outcome {
  int code = 0;
  std::string report;
};

using Extra = std::function<void(sim::Simulation&)>;
constexpr const char* a_kill = "1s kill db, restart in 100ms";

// `db` has the flaw, and `other` has none.
Outcome campaign(const std::string& flaw, const std::string& fault,
                 const programs::NodeOptions& options = {.ready = &is_ready},
                 const Extra& extra = nullptr) {
  const auto build = [&](sim::Simulation& sim) {
    programs::add_node(sim, sim.add_host("db"), "db", {&serve, {flaw}}, options);
    programs::add_node(sim, sim.add_host("other"), "other", {&serve, {"none"}});
    if (extra) extra(sim);
  };
  const sim::CheckResult result =
      sim::check(build, 1,
                 {"--duration", "6s", "--recovery-timeout", "12s", "--check", "none",
                  fault.empty() ? "--faults" : "--fault", fault.empty() ? "none" : fault});
  return {result.exit_code(), result.report()};
}

void expect_outcome(const Outcome& outcome, int code, std::string_view text) {
  EXPECT_EQ(outcome.code, code) << outcome.report;
  EXPECT_TRUE(outcome.report.contains(text)) << outcome.report;
}

void expect_silent_pass(const Outcome& outcome) {
  EXPECT_EQ(outcome.code, 0) << outcome.report;
  EXPECT_FALSE(outcome.report.contains("warning: db")) << outcome.report;
}

TEST(Recovery, ReadyMustSucceedAgain) {
  expect_silent_pass(campaign("none", a_kill));
  expect_outcome(campaign("stale file", a_kill), 3, "failed `db becomes ready`");
  expect_outcome(campaign("hangs", a_kill), 3, "failed `db becomes ready`");
}

// Like a client that keeps the only connection that its server can handle.
TEST(Recovery, ClientsAreStoppedIfTheyKeepReadyFromSucceeding) {
  const auto build = [](sim::Simulation& sim) {
    const auto occupies = [] {
      std::this_thread::sleep_for(1s);
      return take_lock() ? ::pause() : 1;
    };
    const auto is_free = [] { return take_lock() ? 0 : 1; };
    const HostId host = sim.add_host("db");
    programs::add_node(sim, host, "db", [] { return ::pause(); }, {.ready = is_free});
    sim.add_client_on(host, "c", posix::function_node(occupies));
  };
  const auto result = sim::check(build, 1, {"--faults", "none"});
  EXPECT_EQ(result.exit_code(), 0) << result.report();
}

TEST(Recovery, ANodeThatDoesNotStayUpWarnsOrFails) {
  expect_outcome(
      campaign("stale file", a_kill, {}), 0,
      "warning: db did not stay up after the faults had ended: its last exit code was 1");
  expect_outcome(campaign("stale file", a_kill, {.must_keep_running = true}), 3,
                 "failed `db keeps running`");
}

TEST(Recovery, NothingIsRequiredOfANodeThatStaysDownOnPurpose) {
  const programs::NodeOptions strict{.ready = &is_ready, .must_keep_running = true};
  for (const Extra& take_down :
       std::initializer_list<Extra>{[](sim::Simulation& sim) { sim.world().kill(0); },
                                    [](sim::Simulation& sim) { sim.stop(0); },
                                    [](sim::Simulation& sim) { sim.world().power_off(0); }}) {
    expect_silent_pass(campaign("none", "", strict, [&take_down](sim::Simulation& sim) {
      sim.at_heal([&] { take_down(sim); });
    }));
  }
  const auto with_subset = [&strict](sim::Simulation& sim) {
    for (const char* name : {"a", "b"})
      programs::add_node(sim, sim.add_host(name), name, {&serve, {"none"}}, strict);
    sim.healthy_subset(1);
  };
  const auto result = sim::check(with_subset, 6, {"--faults", "none", "--heal", "subset"});
  EXPECT_EQ(result.exit_code(), 0) << result.report();
}

TEST(Recovery, ANodeThatTheWorldStartsAgainIsJudged) {
  const auto power_cycle = [](sim::Simulation& sim) {
    sim.at_heal([&world = sim.world()] {
      world.power_off(0);
      world.at(world.now() + 100ms, [&world] {
        world.power_on(0);
        world.start(0);
      });
    });
  };
  expect_silent_pass(campaign("none", "", {.ready = &is_ready}, power_cycle));
  expect_outcome(campaign("hangs", "", {.ready = &is_ready}, power_cycle), 2,
                 "`db becomes ready` fails even without faults");
}

TEST(Recovery, TheWorldMayHaveACheckOfTheSameName) {
  const auto own_check = [](sim::Simulation& sim) {
    sim.always("db becomes ready", [] { return true; });
  };
  expect_outcome(campaign("hangs", a_kill, {.ready = &is_ready}, own_check), 3,
                 "failed `db becomes ready (built in)`");
}

TEST(Exits, AnExitWithoutAFaultWarnsOrFailsWhateverItsCode) {
  for (const std::string code : {"0", "1"}) {
    for (const char* fault : {"", "1s kill other, restart in 100ms"}) {
      expect_outcome(campaign("exits with " + code, fault), 0,
                     "warning: db exited with " + code + ", after `giving up`, and no fault");
      expect_outcome(campaign("exits with " + code, fault, {.must_keep_running = true}), 1,
                     "failed `db keeps running`");
    }
  }
}

TEST(Exits, AFaultWithoutAnEffectExplainsNothing) {
  const std::string both_ways = "1s partition db <-> other for 1s";
  expect_outcome(campaign("exits with 1", both_ways, {.must_keep_running = true}), 1,
                 "failed `db keeps running`");
}

TEST(Exits, AFaultExplainsAnExit) {
  expect_silent_pass(campaign("exits with 1", a_kill));
  expect_silent_pass(campaign("exits with 1", a_kill, {.must_keep_running = true}));
  const auto own_fault = [](sim::Simulation& sim) {
    World& world = sim.world();
    world.at(TimePoint(1s), [&world] { world.restart(0); });
  };
  for (const char* fault : {"", "1s kill other, restart in 100ms"})
    expect_silent_pass(campaign("exits with 1", fault, {.must_keep_running = true}, own_fault));
}

TEST(Exits, RandomFaultsDoNotHideANodeThatAlwaysExits) {
  const auto with_faults = [](bool must_keep_running) {
    const auto build = [must_keep_running](sim::Simulation& sim) {
      const auto gives_up = [] {
        std::this_thread::sleep_for(40s);
        return 1;
      };
      programs::add_node(sim, sim.add_host("db"), "db", gives_up,
                         {.must_keep_running = must_keep_running});
    };
    const auto result = sim::check(build, 2, {"--duration", "60s"});
    return Outcome{result.exit_code(), result.report()};
  };
  expect_outcome(with_faults(false), 0,
                 "warning: in a control run without faults, db exited with 1");
  expect_outcome(with_faults(true), 6, "FAILED: the faults hide a failure");
}

TEST(Controls, TheChecksOfNodesDoNotHideABlindCondition) {
  EXPECT_FALSE(campaign("none", a_kill).report.contains("stay down"));
  const auto blind = [](sim::Simulation& sim) { sim.eventually("blind", 1s, [] { return true; }); };
  expect_outcome(campaign("none", a_kill, {.ready = &is_ready, .must_keep_running = true}, blind),
                 0, "warning: `blind` is met even if all nodes stay down");
}

TEST(Controls, APassingCheckPrintsItsWarningsUnlessItsReportIsRead) {
  const auto blind = [](sim::Simulation& sim) {
    programs::add_node(sim, sim.add_host("db"), "db", {&serve, {"none"}});
    sim.eventually("blind", 1s, [] { return true; });
  };
  for (const bool is_read : {false, true}) {
    testing::internal::CaptureStderr();
    {
      const sim::CheckResult result = sim::check(blind, 1, {"--faults", "none"});
      EXPECT_TRUE(is_read ? !result.report().empty() : static_cast<bool>(result));
    }
    EXPECT_EQ(testing::internal::GetCapturedStderr().contains(" --control nodes-down"), !is_read);
  }
}

TEST(Controls, AControlRunCannotSkipTheTest) {
  const auto skips_if_down = [](sim::Simulation& sim) {
    sim.eventually("up", 1s, [&sim] { return sim.world().running(0); });
    sim.at_heal([&sim] {
      if (!sim.world().running(0)) GTEST_SKIP();
    });
  };
  expect_silent_pass(campaign("none", "", {}, skips_if_down));
  EXPECT_FALSE(testing::Test::IsSkipped());
}

// `ready` creates a file in the setup. The server creates another one later, and reports when.
int keep_files() {
  std::this_thread::sleep_for(1s);
  if (::access("schema", F_OK) != 0) std::abort();
  if (::open("data", O_CREAT | O_EXCL | O_WRONLY, 0600) < 0) return 1;
  for (const auto created = std::time(nullptr);; std::this_thread::sleep_for(1s))
    std::cout << "@agree data created " << created << '\n';
}

TEST(Controls, FunctionsOnlyLoseWhatTheyHaveWrittenSinceTheSetup) {
  sim::WorldDescription world{"files", "", {}, nullptr};
  world.build = [](sim::Simulation& sim) {
    const auto prepare = [] { return ::open("schema", O_CREAT | O_WRONLY, 0600) < 0 ? 1 : 0; };
    programs::add_node(sim, sim.add_host("db"), "db", &keep_files,
                       {.checks = true, .ready = prepare});
  };
  world.storage = true;
  const auto result = sim::check(world, 10, {"--faults", "none", "--duration", "8s"});
  EXPECT_TRUE(result.report().contains("it fails if the data is destroyed")) << result;
}

}  // namespace
