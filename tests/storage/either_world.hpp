#pragma once

// Runs a program in simulated worlds, and for real in an empty folder.

#include <functional>
#include <string>

#include "catch.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"
#include "temporary_folder.hpp"

namespace piccolo {

template <class T>
std::string outcome(const Result<T>& result) {
  return result ? "ok" : error_name(result.error());
}

inline void run_simulated(const std::function<Task<void>(Env&)>& program,
                          const WorldOptions& options = WorldOptions()) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    World world(seed, options);
    world.start(world.add_process(world.add_host("machine"), "program", program));
    INFO("seed " << seed);
    REQUIRE(test::run_to_end(world) == "");
  }
}

inline void run_in_either_world(const std::function<Task<void>(Env&)>& program) {
  run_simulated(program);
  const TemporaryFolder folder;
  RealOptions options;
  options.handle_signals = false;
  options.log_level = LogLevel::off;
  options.folder = folder.path();
  RealWorld world(options);
  world.start(0, program);
  world.run();
}

}  // namespace piccolo
