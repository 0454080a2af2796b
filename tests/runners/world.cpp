#include "world.hpp"

#include <chrono>
#include <cstdlib>
#include <utility>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::test {
namespace {

struct Counting {
  std::function<void(int, int)> observe;
  int previous = 0;
};

Task<void> count_up(Env& env, Counting& counting) {
  const bool is_fixed = std::getenv("FIXED") != nullptr;  // NOLINT(concurrency-mt-unsafe)
  for (int count = 1 + (is_fixed ? counting.previous : 0);; ++count) {
    counting.observe(std::exchange(counting.previous, count), count);
    const auto slept = co_await env.clock.sleep_for(std::chrono::milliseconds(500));
    if (!slept) co_return;
  }
}

}  // namespace

Build counter(std::function<void(int previous, int count)> observe) {
  return [observe = std::move(observe)](sim::Simulation& sim) {
    auto& counting = sim.keep<Counting>();
    counting.observe = observe;
    sim.add_node(sim.add_host("host"), "server",
                 [&counting](Env& env) { return count_up(env, counting); });
  };
}

void counter_with_invariant(sim::Simulation& sim) {
  auto& rises = sim.keep<bool>(true);
  counter([&rises](int previous, int count) { rises = count > previous; })(sim);
  sim.always("the count rises", [&rises] { return rises; });
}

}  // namespace piccolo::test

std::vector<piccolo::sim::WorldDescription> worlds() {
  piccolo::sim::WorldDescription world;
  world.name = "counter";
  world.build = &piccolo::test::counter_with_invariant;
  return {world};
}
