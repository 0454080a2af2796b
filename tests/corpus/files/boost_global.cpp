// A function node whose global object has an assertion of Boost.Test in its destructor.
#define BOOST_TEST_NO_MAIN
#include <boost/test/included/unit_test.hpp>
#include <cstdio>
#include <piccolo/programs.hpp>
#include <piccolo/sim/adapters/boost_test.hpp>

struct Pool {
  bool is_used = false;
  ~Pool() {  // NOLINT(bugprone-exception-escape): BOOST_CHECK does not throw
    if (!is_used) return;
    BOOST_CHECK(is_used);
    std::puts("the pool was destroyed");
  }
} pool;

int use_pool() {
  pool.is_used = true;
  return 0;
}

void build(piccolo::sim::Simulation& sim) {
  piccolo::programs::add_node(sim, sim.add_host("a"), "a", &use_pool);
}

int main(int argc, char** argv) { return piccolo::sim::run(argc, argv, &build); }
