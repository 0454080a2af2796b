#pragma once

// Runs a program in a simulated world, and crashes it at random moments.

#include <chrono>
#include <functional>

#include "catch.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"
#include "sanitized.hpp"

namespace piccolo {

inline std::uint64_t seeds_with_crashes() {
  if (test::sanitized) WARN("500 seeds instead of 5000, as this is a sanitized build");
  return test::sanitized ? 500 : 5000;
}

// The program runs until it is killed or its machine loses power, eight times. Then `is_last` is
// true, and it must end. It throws if it finds something wrong.
inline void run_with_crashes(std::uint64_t seed,
                             const std::function<Task<void>(Env&, bool is_last)>& program) {
  bool is_last = false;
  Draws draws(seed);
  World world(seed, WorldOptions());
  const HostId host = world.add_host("machine");
  const ProcessId process = world.add_process(
      host, "program", [&program, &is_last](Env& env) { return program(env, is_last); });
  for (int crash = 0; crash < 8; ++crash) {
    world.start(process);
    // Often soon, so that some crash while they recover.
    const std::uint64_t longest = 20'000 >> draws.below(6);
    world.run_until(world.now() + std::chrono::microseconds(draws.below(longest)));
    if (draws.chance(1, 3)) {
      world.kill(process);
    } else {
      world.power_off(host);
      world.power_on(host);
    }
  }
  is_last = true;
  world.start(process);
  INFO("seed " << seed);
  REQUIRE(test::run_to_end(world) == "");
}

}  // namespace piccolo
