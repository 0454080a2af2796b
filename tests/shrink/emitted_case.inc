// register.stale-read shrunk from seed 3, by `zoo shrink --emit-test`. It fails until the bug is fixed.

#include "piccolo/sim/repro_test.hpp"
#include "piccolo/sim/scenario_file.hpp"

#ifndef TEST_CASE
#if __has_include(<catch2/catch_test_macros.hpp>)
#include <catch2/catch_test_macros.hpp>
#else
#include <catch2/catch.hpp>
#endif

// Define this in your tests. It returns the worlds of the program, with the same names.
std::vector<piccolo::sim::WorldDescription> worlds();
#endif

TEST_CASE("repro: register.stale-read shrunk from seed 3") {
  const auto all = worlds();
  const auto loaded = piccolo::sim::parse_scenario(R"toml(# `linearizable` fails at 1.169756445s: not linearizable: key 2: no order explains the operation marked >
# Shrunk from seed 3 of the world register.stale-read: 28 faults to 1, 5 hosts to 3, 7.5s to 1s.
# Fails with 5 of 20 other seeds.
# Run it: zoo replay repro.toml

world = "register.stale-read"
duration = "1s"
heal = "all"
kernels = "usual"
order = "fifo"
buggify = false
iterations_max = 20000000

[parameters]
replicas = 3
clients = 3

[link]
latency = "1ms"

[faults]
list = [
  "800ms hold n1 -> n3 for 100ms",
]

[repro]
seed = 3
invariant = "linearizable"
)toml",
                                                   "repro.toml", all);
  if (!loaded) FAIL(loaded.error());
  const auto& [world, scenario] = *loaded;
  const std::string failure = piccolo::sim::test_repro(*world, scenario);
  CHECK(failure == "");
}
