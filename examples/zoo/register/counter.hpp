#pragma once

// A counter on one server that counts each addition once.

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

enum class CounterMistake : std::uint8_t {
  none,
  numbers_attempts,  // gives each attempt of an addition a new number
};

// Adds a host, clients, and the conditions `counted at most once` and `counted at least once`.
void build_counter(sim::Simulation& sim, CounterMistake mistake);

}  // namespace piccolo::zoo
