#include "simulated_states.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <stdexcept>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "run_to_end.hpp"

namespace piccolo::crash {
namespace {

using std::chrono::microseconds;

struct Run {
  const Workload& workload;
  std::size_t steps;  // before the power loss
  bool begins_next;   // the power fails during the step after them, or soon after it
  bool over = false;
  std::string found;
};

Task<void> program(Env& env, Run* run) {
  if (run->over) {
    co_await list_files(env, &run->found);
    co_return;
  }
  co_await prepare(env, &run->workload);
  for (std::size_t i = 0; i < run->steps; ++i) co_await perform(env, &run->workload.steps[i]);
  run->over = true;
  if (run->begins_next) co_await perform(env, &run->workload.steps[run->steps]);
  co_await env.clock.sleep_for(std::chrono::hours(1));
}

std::string files_after(std::uint64_t seed, const Workload& workload, std::size_t steps) {
  Draws draws(seed);
  const bool has_next = steps < workload.steps.size() && workload.steps[steps].front() != "mark";
  Run run{workload, steps, has_next && draws.chance(1, 2), false, {}};
  WorldOptions options;
  options.file_system = FileSystem::ext4_xfs;  // POSIX leaves all of its states, too
  World world(seed, options);
  const HostId host = world.add_host("machine");
  const ProcessId process =
      world.add_process(host, "program", [&run](Env& env) { return program(env, &run); });
  world.start(process);
  while (!run.over && !world.failure()) world.run_until(world.now() + microseconds(20));
  const std::uint64_t longest = 20'000 >> draws.below(6);
  if (run.begins_next) world.run_until(world.now() + microseconds(draws.below(longest)));
  world.power_off(host);
  world.power_on(host);
  world.start(process);
  const std::string problem = test::run_to_end(world);
  if (!problem.empty()) throw std::runtime_error(workload.name + ": " + problem);
  return run.found;
}

// The numbers of steps after which one of the states may be found.
std::vector<std::size_t> moments(const Workload& workload, const States& states) {
  std::vector<std::size_t> all;
  for (std::size_t steps = 0; steps <= workload.steps.size(); ++steps) {
    const std::string mark = mark_before(workload, steps);
    if (std::ranges::find(states, mark, &State::mark) != states.end()) all.push_back(steps);
  }
  return all;
}

}  // namespace

std::uint64_t find_states(const Workload& workload, States& states, std::uint64_t power_losses) {
  std::vector<std::size_t> steps = moments(workload, states);
  std::uint64_t seed = 0;
  while (!steps.empty() && seed < power_losses) {
    ++seed;
    const std::size_t at = steps[seed % steps.size()];
    const State found{mark_before(workload, at), files_after(seed, workload, at)};
    if (states.erase(found) > 0) steps = moments(workload, states);
  }
  return seed;
}

}  // namespace piccolo::crash
