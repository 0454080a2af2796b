#pragma once

// A server that counts in memory, and so begins again after a crash. With FIXED in the environment,
// it does not.

#include <functional>
#include <vector>

#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::test {

using Build = std::function<void(sim::Simulation&)>;

// The node calls `observe` twice a second. Its count should always be above the previous one.
Build counter(std::function<void(int previous, int count)> observe);
// Fails its invariant `the count rises`.
void counter_with_invariant(sim::Simulation& sim);

}  // namespace piccolo::test

// For the tests that `--emit-test` writes.
std::vector<piccolo::sim::WorldDescription> worlds();
