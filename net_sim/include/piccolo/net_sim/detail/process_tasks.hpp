#pragma once

// The tasks of a C++ program since its last start, for the report of a failure.

#include <cstdint>
#include <vector>

#include "piccolo/core/fiber.hpp"
#include "piccolo/net_sim/world.hpp"

namespace piccolo::detail {

struct ProcessTasks {
  // The spawned tasks of one function that have ended after the same `co_await`.
  struct Ended {
    const char* function = "";
    std::uint32_t line = 0;
    std::uint64_t count = 0;
    TimePoint last_at = {};
  };

  // Empty for an existing program, and for a process that is not running.
  static ProcessTasks of(const World& world, ProcessId process);

  std::vector<const PromiseBase*> waiting;  // the innermost task of each fiber
  std::vector<Ended> ended;
};

}  // namespace piccolo::detail
