// A function node that runs Boost.Test itself, with an observer and a global configuration.
#define BOOST_TEST_ALTERNATIVE_INIT_API
#define BOOST_TEST_NO_MAIN
#include <boost/test/included/unit_test.hpp>
#include <cstdio>
#include <piccolo/programs.hpp>
#include <piccolo/sim/adapters/boost_test.hpp>
#include <string>

namespace utf = boost::unit_test;

struct Recorder final : utf::test_observer {
  static inline std::string events;

  void test_start(utf::counter_t tests, utf::test_unit_id) override {
    events += std::to_string(tests) + " test, ";
  }
  void test_unit_start(const utf::test_unit& unit) override { events += unit.p_name.get() + ", "; }
  void test_finish() override { events += "the end"; }
};

struct Configuration {
  Configuration() = default;
  ~Configuration() { std::puts("the configuration was destroyed"); }
  Configuration(const Configuration&) = delete;
  Configuration& operator=(const Configuration&) = delete;
};
BOOST_TEST_GLOBAL_CONFIGURATION(Configuration);

BOOST_AUTO_TEST_CASE(adds, *utf::expected_failures(1)) { BOOST_TEST(1 + 1 == 3); }
BOOST_AUTO_TEST_CASE(subtracts) { BOOST_TEST(2 - 1 == 1); }

int run_tests(int argc, char** argv) {
  static Recorder recorder;
  utf::framework::register_observer(recorder);
  const int code = utf::unit_test_main([] { return true; }, argc, argv);
  std::puts(Recorder::events.c_str());
  return code;
}

void build(piccolo::sim::Simulation& sim) {
  piccolo::programs::add_node(sim, sim.add_host("a"), "a",
                              {&run_tests, {"--run_test=adds", "--logger=XML"}});
}

int main(int argc, char** argv) { return piccolo::sim::run(argc, argv, &build); }
