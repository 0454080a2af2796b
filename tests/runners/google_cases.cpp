// Tests in GoogleTest for check_test.py. Those of the suites `Passes` and `Skips` do that, and all
// others fail.

// Piccolo comes first here, and last in catch_cases.cpp.
#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/check.hpp"
#include "piccolo/sim/run.hpp"
#include "world.hpp"
// clang-format off
#include <gmock/gmock.h>
#include <gtest/gtest.h>
// clang-format on

#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace piccolo::test {
namespace {

using sim::check;
using testing::HasSubstr;

void expect_rise(int previous, int count) { EXPECT_GT(count, previous) << "it began again"; }

void assert_rise(int previous, int count) { ASSERT_GT(count, previous) << "it began again"; }

void expect_pass(const Build& build, const std::vector<std::string>& options = {}) {
  const auto result = check(build, 20, options);
  EXPECT_TRUE(result) << result;
}

// The node does this when it begins again.
Build at_restart(const std::function<void()>& action) {
  return counter([action](int previous, int count) {
    if (count <= previous) action();
  });
}

sim::WorldDescription expecting_world() {
  sim::WorldDescription world = worlds().front();
  world.build = counter(&expect_rise);
  return world;
}

struct Listener {
  MOCK_METHOD(void, hear, (int));
};

class Values : public testing::TestWithParam<const char*> {};

}  // namespace

TEST(Passes, AllFormsOfSeeds) {
  const Build build = counter([](int /*previous*/, int count) { EXPECT_GT(count, 0); });
  EXPECT_THAT(check(build).report(), HasSubstr("all 100 seeds passed"));
  EXPECT_THAT(check(build, 7U).report(), HasSubstr("all 7 seeds passed"));
  EXPECT_THAT(check(build, {3, 8}).report(), HasSubstr("all 6 seeds passed"));
  EXPECT_THAT(check(build, "3..7").report(), HasSubstr("all 5 seeds passed"));
  EXPECT_THAT(check(build, sim::SeedRange{2, 5}).report(), HasSubstr("all 4 seeds passed"));
}

TEST(Skips, InANode) {
  expect_pass(at_restart([] { GTEST_SKIP() << "no hardware"; }));
}

TEST(Skips, InBuild) {
  expect_pass([](sim::Simulation& /*sim*/) { GTEST_SKIP() << "no hardware"; });
}

TEST(Counter, SkipsAndFails) {
  expect_pass(counter([](int previous, int count) {
    expect_rise(previous, count);
    GTEST_SKIP();
  }));
}

TEST(Passes, WrongArgumentsFail) {
  const auto told = [](const sim::CheckResult& result) {
    return std::to_string(result.exit_code()) + ": " + result.report();
  };
  const Build build = &counter_with_invariant;
  EXPECT_THAT(told(check(build, 0)), HasSubstr("2: check: `0` is not a number of seeds"));
  EXPECT_THAT(told(check(build, -1)), HasSubstr("2: check: `-1` is not a number of seeds"));
  EXPECT_THAT(told(check(build, {5, 4})), HasSubstr("`5..4` is empty"));
  EXPECT_THAT(told(check(build, 1, {"--fautls", "none"})), HasSubstr("did you mean `--faults`"));
  EXPECT_THAT(told(check(Build(), 1)), HasSubstr("2: check: the world has no `build`"));
  for (const char* const option : {"--help", "--help-all", "-h", "--seed=1", "list"})
    EXPECT_EQ(check(build, 1, {option}).exit_code(), 2) << option;
}

TEST(Passes, AFailureCanBeExpected) {
  EXPECT_FALSE(check(counter(&expect_rise), 20));
  EXPECT_TRUE(check(expecting_world(), 20, {"--faults", "none"}));
}

TEST(Passes, AMockThatIsSatisfied) {
  expect_pass([](sim::Simulation& sim) {
    auto& listener = sim.keep<Listener>();
    EXPECT_CALL(listener, hear(testing::_)).Times(testing::AtLeast(1));
    counter([&listener](int /*previous*/, int count) { listener.hear(count); })(sim);
  });
}

TEST(Counter, Invariant) {
  const auto result = piccolo::sim::check(counter_with_invariant, 20);
  EXPECT_TRUE(result) << result;
}

TEST(Counter, Expect) {
  const auto result = check(expecting_world(), 20);
  EXPECT_TRUE(result) << result;
}

TEST(Counter, WithoutFork) { expect_pass(counter(&expect_rise), {"--no-fork"}); }

TEST(Counter, Assert) {
  expect_pass(counter(
      [](int previous, int count) { ASSERT_NO_FATAL_FAILURE(assert_rise(previous, count)); }));
}

TEST(Counter, SecondCall) {
  expect_pass(counter_with_invariant, {"--faults", "none"});
  expect_pass(counter(&expect_rise));
}

TEST(Counter, Ignored) { static_cast<void>(check(counter(&expect_rise), 20)); }

TEST(Counter, RunCampaign) {
  const sim::WorldDescription world = expecting_world();
  sim::CampaignOptions options;
  options.seeds = {1, 20};
  static_cast<void>(sim::run_campaign(world, sim::Scenario(world), options));
}

TEST(Counter, Run) {
  std::array<std::string, 4> words{"program", "sim", "--seeds=1..20", "--check=none"};
  std::array<char*, 4> argv{words[0].data(), words[1].data(), words[2].data(), words[3].data()};
  static_cast<void>(sim::run(argv.size(), argv.data(), expecting_world()));
}

TEST_P(Values, Fail) {
  expect_pass(at_restart([] { ADD_FAILURE() << GetParam(); }));
}
INSTANTIATE_TEST_SUITE_P(Some, Values, testing::Values("first", "second"));

TEST(Places, Invariant) {
  expect_pass([](sim::Simulation& sim) {
    counter([](int, int) {})(sim);
    sim.always("quiet", [&sim] {
      EXPECT_FALSE(sim.healed()) << "in an invariant";
      return true;
    });
  });
}

TEST(Places, Build) {
  expect_pass([](sim::Simulation& sim) {
    ADD_FAILURE() << "in build";
    counter_with_invariant(sim);
  });
}

TEST(Places, Mock) {
  expect_pass([](sim::Simulation& sim) {
    EXPECT_CALL(sim.keep<Listener>(), hear(1));
    counter([](int, int) {})(sim);
  });
}

TEST(Places, Address) {
  expect_pass(at_restart([] {
    static std::vector<std::unique_ptr<int>> kept;
    EXPECT_EQ(kept.emplace_back(std::make_unique<int>()).get(), nullptr);
  }));
}

TEST(Accidents, BuildThrows) {
  expect_pass([](sim::Simulation& /*sim*/) { throw std::runtime_error("no such file"); });
}

TEST(Accidents, InvariantThrows) {
  expect_pass([](sim::Simulation& sim) {
    counter([](int, int) {})(sim);
    sim.always("quiet", []() -> bool { throw std::runtime_error("no such key"); });
  });
}

TEST(Accidents, CrashAfterAssertion) {
  expect_pass(at_restart([] {
                ADD_FAILURE() << "before the crash";
                std::abort();
              }),
              {"--max-failures", "1"});
}

TEST(Accidents, Signal) {
  const Build build = counter([is_sent = std::make_shared<bool>()](int, int) {
    if (!std::exchange(*is_sent, true)) kill(getppid(), SIGTERM);
  });
  const auto result = check(build, 1'000'000, {"--jobs", "1"});
  EXPECT_TRUE(result) << result;
}

TEST(Accidents, Hang) {
  const auto result = check(counter([](int, int) { pause(); }), 1, {"--seed-timeout", "100ms"});
  EXPECT_TRUE(result) << result;
}

}  // namespace piccolo::test
