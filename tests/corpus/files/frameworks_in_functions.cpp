// Function nodes that set up their test framework themselves, in a program that has the adapters.
#define DOCTEST_CONFIG_IMPLEMENT
#define BOOST_TEST_ALTERNATIVE_INIT_API
#define BOOST_TEST_NO_MAIN
#include <doctest/doctest.h>

#include <boost/test/included/unit_test.hpp>
#include <cstdio>
#include <piccolo/programs.hpp>
#include <piccolo/sim/adapters/boost_test.hpp>
#include <piccolo/sim/adapters/doctest.hpp>

BOOST_AUTO_TEST_CASE(adds) { BOOST_TEST(1 + 1 == 2); }

int write_junit(int argc, char** argv) {
  return boost::unit_test::unit_test_main([] { return true; }, argc, argv);
}

int handle_assertions() {
  doctest::Context context;
  context.setAsDefaultForAssertsOutOfTestCases();
  context.setAssertHandler([](const doctest::AssertData&) { std::puts("the handler was called"); });
  CHECK(1 + 1 == 3);
  return 0;
}

void build(piccolo::sim::Simulation& sim) {
  piccolo::programs::add_node(sim, sim.add_host("a"), "a", {&write_junit, {"--log_format=JUNIT"}});
  piccolo::programs::add_node(sim, sim.add_host("b"), "b", &handle_assertions);
}

int main(int argc, char** argv) { return piccolo::sim::run(argc, argv, &build); }
