#include "restart_delays.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::programs {
namespace {

constexpr Duration longer_than_any_run = std::chrono::days(1000);

Task<void> stay_down(Env& env) {
  [[maybe_unused]] const Result<void> slept = co_await env.clock.sleep_for(longer_than_any_run);
}

Task<void> start_later(Env& env, Program program, Duration delay) {
  const Result<void> slept = co_await env.clock.sleep_for(delay);
  if (slept) co_await program(env);
}

}  // namespace

RestartDelay delays_of_node(const World& world, Duration recovery_timeout) {
  using namespace std::chrono_literals;
  const Duration longest = std::clamp<Duration>(recovery_timeout / 8, 1s, 8s);
  return [&world, longest, failures = 0, last = TimePoint()](int code) mutable {
    constexpr int quick_restarts = 3;
    failures = code == 0 || world.now() - last > 30s ? 1 : failures + 1;
    last = world.now();
    const int doublings = std::clamp(failures - quick_restarts, 0, 3);
    return std::optional(std::min<Duration>(1s * (1 << doublings), longest));
  };
}

RestartDelay delays_of_node(const World& world, Duration recovery_timeout,
                            const ProgramState& state) {
  return [&state, next = delays_of_node(world, recovery_timeout)](int code) {
    return state.has_finished || state.is_held ? longer_than_any_run : next(code);
  };
}

RestartDelay delays_until_success() {
  using namespace std::chrono_literals;
  return [delay = Duration(0)](int code) mutable -> std::optional<Duration> {
    delay = code == 0 ? Duration(0) : std::clamp<Duration>(2 * delay, 100ms, 2s);
    if (code == 0) return std::nullopt;
    return delay;
  };
}

RestartDelay no_restart() {
  return [](int) { return std::nullopt; };
}

Program unless_finished(const Program& version, const ProgramState& state) {
  return
      [&version, &state](Env& env) { return state.has_finished ? stay_down(env) : version(env); };
}

Program after_interval(Program ready, Duration interval, const sim::Simulation& simulation) {
  return [ready = std::move(ready), interval, &simulation](Env& env) {
    return simulation.is_setting_up() ? start_later(env, ready, interval) : ready(env);
  };
}

}  // namespace piccolo::programs
