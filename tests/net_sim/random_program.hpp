#pragma once

// The program of random_operations_test.cpp: its tasks share sockets and files, and use them at
// random.

#include <array>
#include <cstddef>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::test {

inline constexpr HostId hosts = 3;

// Mostly much shorter than `longest`.
inline Duration random_time(Draws& draws, Duration longest) {
  return draws.between(Duration(1), longest / (1 << draws.below(12)));
}

template <class T, std::size_t N>
T& one_of(std::array<T, N>& choice, Draws& draws) {
  return choice[draws.below(N)];
}

// Throws std::logic_error if a socket contradicts its readiness.
Task<void> random_program(Env& env);

}  // namespace piccolo::test
