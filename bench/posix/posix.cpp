// The CPU time of an unchanged program in a simulation, compared with the same program on the real
// kernel.

#include <fmt/format.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/posix/executable.hpp"
#include "support/child.hpp"

namespace piccolo::bench {
namespace {

std::uint64_t simulate(const std::vector<std::string>& words) {
  std::uint64_t items = 0;
  posix::Executable program;
  program.path = BENCH_POSIX_PROGRAM;
  program.arguments = words;
  program.lock_delay_max = Duration(0);
  program.printed = [&items](std::string_view line) { items = std::stoull(std::string(line)); };
  World world(1, WorldOptions());
  world.start(world.add_process(world.add_host("machine"), "program", executable(program)));
  world.run_until_idle();
  if (items == 0) throw std::runtime_error("the simulated program has failed");
  return items;
}

void compare_programs(benchmark::State& state, const std::string& work, int count) {
  const std::vector<std::string> words{work, fmt::format("{}", count)};
  compare(
      state, [&] { return cpu_cost([&] { return simulate(words); }); },
      [&] { return child_cost("bench_posix_program", words); });
}

void posix_echo(benchmark::State& state) { compare_programs(state, "echo", 20'000); }
BENCHMARK(posix_echo)->Iterations(11)->UseManualTime();

void posix_threads(benchmark::State& state) { compare_programs(state, "turns", 50'000); }
BENCHMARK(posix_threads)->Iterations(11)->UseManualTime();

void posix_starts(benchmark::State& state) { compare_programs(state, "starts", 20); }
BENCHMARK(posix_starts)->Iterations(11)->UseManualTime();

// Seeds that only start programs, and so mostly look up files: frozen, relative to the machine.
void posix_freezing(benchmark::State& state) {
  const os::BaseTreePtr machine = os::current_tree();
  const auto frozen = std::make_shared<os::FrozenTree>(machine, os::FrozenTree::Contents::copied);
  const auto seeds_with = [](const os::BaseTreePtr& tree) {
    return [tree] {
      const os::TreeScope scope;
      os::use_tree(tree);
      return cpu_cost([] {
        constexpr std::uint64_t seeds = 10;
        for (std::uint64_t seed = 0; seed < seeds; ++seed) simulate({"starts", "20"});
        return seeds;
      });
    };
  };
  compare(state, seeds_with(frozen), seeds_with(machine));
}
BENCHMARK(posix_freezing)->Iterations(11)->UseManualTime();

}  // namespace
}  // namespace piccolo::bench
