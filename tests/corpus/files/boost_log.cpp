// A function node that uses a logging helper, which the program shares with its Boost.Test cases.
#define BOOST_TEST_NO_MAIN
#include <boost/test/included/unit_test.hpp>
#include <piccolo/programs.hpp>
#include <piccolo/sim/adapters/boost_test.hpp>
#include <string>

namespace utf = boost::unit_test;

void note(const std::string& text) {
  const std::string test =
      utf::framework::test_in_progress() ? utf::framework::current_test_case().full_name() : "none";
  BOOST_TEST_MESSAGE(test << ": " << text);
}

int work() {
  utf::unit_test_log.set_threshold_level(utf::log_messages);
  utf::unit_test_log.configure();
  note("the worker has started");
  return 0;
}

void build(piccolo::sim::Simulation& sim) {
  piccolo::programs::add_node(sim, sim.add_host("a"), "a", &work);
}

int main(int argc, char** argv) { return piccolo::sim::run(argc, argv, &build); }
