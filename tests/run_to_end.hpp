#pragma once

// A world also becomes idle if a program waits forever, and then never reaches its checks.

#include <set>
#include <string>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::test {

// Runs the world until it is idle. Returns an empty string if it did not fail and all programs have
// ended, except those that `may_wait`. Otherwise describes the problem.
[[nodiscard]] inline std::string run_to_end(World& world,
                                            const std::set<ProcessId>& may_wait = {}) {
  if (!world.run_until_idle()) return world.failure()->rule + ": " + world.failure()->detail;
  for (ProcessId process = 0; process < world.process_count(); ++process) {
    if (world.running(process) && !may_wait.contains(process)) {
      return "still running: " + world.process_name(process) + "\n" + world.task_tree();
    }
  }
  return "";
}

}  // namespace piccolo::test
