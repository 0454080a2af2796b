// Tests in Boost.Test for check_test.py. The one named "passes" passes, and all others fail.

// Piccolo comes first, so that it does not include the adapter by itself.
#include <cstdlib>

#include "piccolo/sim/check.hpp"
#include "world.hpp"

#define BOOST_TEST_MODULE runner
#include <boost/test/included/unit_test.hpp>

namespace piccolo::test {
namespace {

void check_rise(int previous, int count) {
  BOOST_TEST_INFO("it began again");
  BOOST_TEST(count > previous);
}

void check_pass(const Build& build) {
  sim::WorldDescription world = worlds().front();
  world.build = build;
  const auto result = sim::check(world, 20, {"--jobs", "2"});
  BOOST_CHECK_MESSAGE(result, result);
}

}  // namespace

// NOLINTBEGIN(readability-identifier-naming): each is a struct, named as in doctest_cases.cpp
BOOST_AUTO_TEST_CASE(passes) {
  check_pass(counter([](int previous, int count) {
    BOOST_REQUIRE(count > 0);
    BOOST_WARN(count > previous);
  }));
}

BOOST_AUTO_TEST_CASE(checks) { check_pass(counter(&check_rise)); }

BOOST_AUTO_TEST_CASE(stops) {
  check_pass(counter([](int previous, int count) {
    BOOST_REQUIRE(count > previous);
    if (count <= previous) std::abort();
  }));
}

BOOST_AUTO_TEST_CASE(fails) {
  check_pass(counter([](int, int) { BOOST_ERROR("never good"); }));
}

BOOST_AUTO_TEST_CASE(ignores) { static_cast<void>(sim::check(counter(&check_rise), 20)); }

BOOST_AUTO_TEST_CASE(continues) {
  BOOST_TEST(sim::check(counter([](int, int) {}), 20).exit_code() == 0);
  BOOST_ERROR("after the campaign");
}
// NOLINTEND(readability-identifier-naming)

}  // namespace piccolo::test
