// A failed `eventually` says where the tasks of the nodes are.

#include <fmt/format.h>

#include <tuple>

#include "catch.hpp"
#include "piccolo/piccolo.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/testing.hpp"

// Outside of `piccolo`, whose own tasks the report leaves out.
namespace shop_of_report {
namespace {

using piccolo::Env;
using piccolo::Task;
using namespace std::chrono_literals;

constexpr int line_of_lock = __LINE__ + 1;
Task<void> order(piccolo::Mutex& mutex) { const auto lock = co_await mutex.lock(); }

constexpr int line_of_sleep = __LINE__ + 1;
Task<void> refresh(Env& env) { std::ignore = co_await env.clock.sleep_for(250ms); }

Task<void> serve(Env& env, int orders) {
  piccolo::Mutex mutex;
  const auto held = co_await mutex.lock();
  piccolo::Scope scope(env.executor);
  for (int count = 0; count < orders; ++count) scope.spawn(order(mutex));
  scope.spawn(refresh(env));
  co_await scope.join();
}

Task<void> stop_peers(Env& env) {
  piccolo::PeerSet peers(env, {});
  piccolo::Scope scope(env.executor);
  scope.spawn(peers.run([](auto&&...) -> Task<void> { co_return; }));
  scope.cancel();
  co_await scope.join();
  std::ignore = co_await env.clock.sleep_for(1h);
}

Task<void> leave(Env& env) { std::ignore = co_await env.clock.sleep_for(1ms); }

piccolo::sim::Violation failure_of(void (*add_check)(piccolo::sim::Simulation&)) {
  const auto build = [add_check](piccolo::sim::Simulation& sim) {
    sim.add_node(sim.add_host("a"), "a", [](Env& env) { return serve(env, 300); });
    sim.add_node(sim.add_host("b"), "b", [](Env& env) { return serve(env, 1); });
    sim.add_node(sim.add_host("p"), "p", &stop_peers);
    sim.add_client("c", &leave);
    add_check(sim);
  };
  const piccolo::sim::WorldDescription world{"test", "", {}, build};
  piccolo::sim::Scenario scenario(world);
  scenario.duration = 1s;
  scenario.faults = piccolo::FaultSet::none();
  return piccolo::sim::run_world(world, scenario, 1).violation.value_or(piccolo::sim::Violation());
}

}  // namespace

TEST_CASE("a liveness failure lists the waiting and the ended tasks, outside of its detail") {
  const auto failure = failure_of(
      [](piccolo::sim::Simulation& sim) { sim.eventually("goes on", 1s, [] { return false; }); });
  INFO(failure.explanation);
  CHECK(failure.explanation.contains(
      fmt::format("\nwaiting tasks:\n  a (300 tasks), b: `shop_of_report::order` at line {}, for a "
                  "`Mutex` or `Semaphore`\n  a, b: `shop_of_report::serve` at line ",
                  line_of_lock)));
  CHECK(failure.explanation.contains(
      fmt::format("\n  a, b: `shop_of_report::refresh` after line {}, the last at "
                  "0.25",
                  line_of_sleep)));
  CHECK(failure.explanation.contains("\n  c: not running\n  p: the task of `PeerSet`, at 0.0"));
  CHECK(failure.detail == "not met within 1s after the faults ended");
}

TEST_CASE("a node that has returned is listed even if no task is waiting") {
  const piccolo::sim::WorldDescription world{"test", "", {}, [](piccolo::sim::Simulation& sim) {
                                               sim.add_node(sim.add_host("n"), "n", &leave);
                                               sim.eventually("goes on", 1s, [] { return false; });
                                             }};
  piccolo::sim::Scenario scenario(world);
  scenario.faults = piccolo::FaultSet::none();
  const auto failure = piccolo::sim::run_world(world, scenario, 1).violation;
  CHECK(failure.value_or(piccolo::sim::Violation()).explanation.contains("\n  n: not running"));
}

TEST_CASE("a safety failure lists no tasks") {
  const auto failure = failure_of([](piccolo::sim::Simulation& sim) {
    sim.never("late", [&world = sim.world()] { return world.now() > piccolo::TimePoint(100ms); });
  });
  CHECK(failure.invariant == "late");
  CHECK_FALSE(failure.explanation.contains("tasks"));
}

}  // namespace shop_of_report
