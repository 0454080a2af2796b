// Tests in Catch2 for check_test.py. The one named "passes" passes, and all others fail.

#include <cstdlib>
#include <stdexcept>

#include "catch.hpp"
#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/check.hpp"
#include "world.hpp"

namespace piccolo::test {
namespace {

void check_rise(int previous, int count) {
  {
    INFO("out of scope");
  }
  INFO("it began again");
  CHECK(count > previous);
}

sim::WorldDescription checking_world() {
  sim::WorldDescription world = worlds().front();
  world.build = counter(&check_rise);
  return world;
}

void check_pass(const Build& build) { CHECK(sim::check(build, 20)); }

void fail_by_throwing() { throw std::runtime_error("no such key"); }

}  // namespace

TEST_CASE("passes") {
  check_pass(counter([](int /*previous*/, int count) {
    REQUIRE(count > 0);
    CHECK_FALSE(count < 0);
    CHECK_NOFAIL(count < 0);
    CHECK_THROWS(fail_by_throwing());
    CHECKED_ELSE(count > 0) { FAIL("the wrong branch"); }
  }));
  CHECK_FALSE(sim::check(counter(&check_rise), 20));
}

TEST_CASE("check") { CHECK(sim::check(checking_world(), 20)); }

TEST_CASE("~it's \"odd\", [a] $HOME \\ name") { check_pass(counter(&check_rise)); }

TEST_CASE("sections") {
  SECTION("good") { CHECK(sim::check(counter(&check_rise), 5, {"--faults", "none"})); }
  SECTION("bad") { check_pass(counter(&check_rise)); }
}

TEST_CASE("ignored") { static_cast<void>(sim::check(counter(&check_rise), 20)); }

TEST_CASE("run_campaign") {
  const sim::WorldDescription world = checking_world();
  sim::CampaignOptions options;
  options.seeds = {1, 20};
  CHECK(sim::run_campaign(world, sim::Scenario(world), options).planned == 20);
}

TEST_CASE("require") {
  check_pass(counter([](int previous, int count) {
    REQUIRE(count > previous);
    if (count <= previous) std::abort();
  }));
}

TEST_CASE("require in an invariant") {
  check_pass([](sim::Simulation& sim) {
    counter([](int, int) {})(sim);
    sim.always("quiet", [&sim] {
      REQUIRE_FALSE(sim.world().now() > TimePoint());
      return true;
    });
  });
}

TEST_CASE("fail in build") {
  check_pass([](sim::Simulation& /*sim*/) { FAIL("no world"); });
}

TEST_CASE("throws") {
  check_pass(counter([](int, int) { CHECK_NOTHROW(fail_by_throwing()); }));
}

TEST_CASE("does not throw") {
  check_pass(counter([](int, int) { CHECK_THROWS(worlds()); }));
}

TEST_CASE("crash") {
  CHECK(sim::check(counter([](int, int) { std::abort(); }), 1));
}

}  // namespace piccolo::test
