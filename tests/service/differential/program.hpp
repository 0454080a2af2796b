#pragma once

// Runs a plan in any environment.

#include <cstdint>
#include <set>
#include <string>

#include "piccolo/core/env.hpp"
#include "plan.hpp"

namespace piccolo::differential {

struct Findings {
  // Each is one thing that has happened to one operation: "clock.take: ok, in a canceled task".
  std::set<std::string> facts;
  // Broken promises, such as a lost value.
  std::set<std::string> bugs;
  bool has_ended = false;
};

// `seed` chooses all durations. If `blocks` is set, a task holds up the event loop now and then.
Task<void> run_plan(Env& env, const Plan& plan, std::uint64_t seed, bool blocks,
                    Findings& findings);

}  // namespace piccolo::differential
