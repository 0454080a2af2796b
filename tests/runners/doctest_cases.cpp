// Tests in doctest for check_test.py. The one named "passes" passes, and all others fail.

// Piccolo comes first, so that it does not include the adapter by itself.
#include <cstdlib>

#include "piccolo/sim/check.hpp"
#include "world.hpp"

#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

namespace piccolo::test {
namespace {

void check_rise(int previous, int count) {
  INFO("it began again");
  CHECK(count > previous);
}

void check_pass(const Build& build) {
  sim::WorldDescription world = worlds().front();
  world.build = build;
  const auto result = sim::check(world, 20, {"--jobs", "2"});
  CHECK(result);
}

}  // namespace

TEST_CASE("passes") {
  check_pass(counter([](int previous, int count) {
    REQUIRE(count > 0);
    WARN(count > previous);
  }));
}

TEST_CASE("checks") { check_pass(counter(&check_rise)); }

TEST_CASE("stops") {
  check_pass(counter([](int previous, int count) {
    REQUIRE(count > previous);
    if (count <= previous) std::abort();
  }));
}

TEST_CASE("fails") {
  check_pass(counter([](int, int) { FAIL_CHECK("never good"); }));
}

TEST_CASE("ignores") { static_cast<void>(sim::check(counter(&check_rise), 20)); }

TEST_CASE("continues") {
  CHECK(sim::check(counter([](int, int) {}), 20).exit_code() == 0);
  FAIL_CHECK("after the campaign");
}

}  // namespace piccolo::test
