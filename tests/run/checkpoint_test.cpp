// A run that continues from a checkpoint is the run from the start.

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "piccolo/sim/simulation.hpp"
#include "sanitized.hpp"
#include "workers/runner.hpp"

namespace piccolo::sim {
namespace {

using namespace std::chrono_literals;
using Moments = std::vector<std::optional<Duration>>;

constexpr CheckpointLimits always{.bytes = UINT64_MAX, .events = 0};

WorldDescription world_of(std::function<void(Simulation&)> build) {
  WorldDescription world;
  world.name = "w";
  world.storage = true;
  world.build = std::move(build);
  return world;
}

WorldDescription world_of_subject(const std::vector<std::string>& arguments = {}) {
  return world_of([arguments](Simulation& sim) {
    posix::Executable subject;
    subject.path = PICCOLO_CHECKPOINT_SUBJECT;
    subject.arguments = arguments;
    subject.limits.memory = std::uint64_t{64} << 20U;
    sim.add_node(sim.add_host("a"), "a", posix::executable(std::move(subject)));
  });
}

using Step = std::function<void(Simulation&, Env&)>;

// Calls `step` ten times a second, and sleeps a random time, so that each seed has its own trace.
Task<void> take_steps(Env& env, Simulation& sim, Step step) {
  for (Draws draws = env.random.stream("sleep");;) {
    step(sim, env);
    const Duration time = draws.between(Duration(90ms), Duration(110ms));
    const auto slept = co_await env.clock.sleep_for(time);
    if (!slept) co_return;
  }
}

WorldDescription world_of_steps(const Step& step) {
  return world_of([step](Simulation& sim) {
    sim.add_node(sim.add_host("a"), "a",
                 [&sim, step](Env& env) { return take_steps(env, sim, step); });
  });
}

RunRequest listed(const WorldDescription& world, Duration duration,
                  const std::vector<std::string>& lines,
                  std::vector<Scenario::Branch> branches = {}) {
  Scenario scenario(world);
  scenario.duration = duration;
  scenario.listed.emplace();
  for (const std::string& line : lines) scenario.listed->push_back({"test", line});
  return {.seed = 1,
          .scenario = to_toml(scenario, world.name),
          .branches = std::move(branches),
          .checkpoints = {0s, 1s, 2s}};
}

// Compares each run with one from the start, and returns the checkpoints that they have used.
Moments resumed_at(const WorldDescription& world, const std::vector<RunRequest>& requests,
                   const CheckpointLimits& limits = always) {
  const Scenario scenario(world);
  Runner runner({world, scenario}, {.checkpoints = limits});
  Runner from_start({world, scenario}, {.checkpoints = CheckpointLimits()});
  Moments moments;
  for (const RunRequest& request : requests) {
    INFO("request " << moments.size());
    const RunReply reply = runner.run(request);
    const RunResult expected = from_start.run(request).result;
    CHECK(reply.result.trace_hash == expected.trace_hash);
    CHECK(reply.result.totals.events == expected.totals.events);
    CHECK(reply.result.totals.warnings == expected.totals.warnings);
    CHECK(reply.result.violation.transform(&signature) == expected.violation.transform(&signature));
    moments.push_back(reply.resumed_at);
  }
  return moments;
}

std::vector<RunRequest> branches_of(const WorldDescription& world) {
  return {listed(world, 3s, {}, {{2s, 5}}), listed(world, 3s, {}, {{2s, 6}}),
          listed(world, 3s, {}, {{2s, 7}})};
}

void do_nothing(Simulation& /*sim*/, Env& /*env*/) {}

}  // namespace

TEST_CASE("branches of programs with threads, forks and shared memory are runs from the start") {
  const WorldDescription world = world_of_subject();
  CHECK(resumed_at(world, {listed(world, 3s, {}, {{2s, 5}}), listed(world, 3s, {}, {{2s, 6}}),
                           listed(world, 3s, {}, {{1500ms, 6}, {2s, 7}}),
                           listed(world, 3s, {}, {{1500ms, 6}, {2s, 8}}),
                           listed(world, 3s, {}, {{0s, 9}}), listed(world, 3s, {})}) ==
        Moments{{}, 2s, 1s, 2s, 0s, 0s});
}

TEST_CASE("a candidate continues from the latest checkpoint before its first other fault") {
  const WorldDescription world = world_of_subject();
  const std::string early = "500ms kill a, restart in 100ms";
  CHECK(resumed_at(world,
                   {listed(world, 4s, {early, "2s power off a, back in 100ms"}),
                    listed(world, 4s, {early, "2.5s pause a for 1s"}), listed(world, 3s, {early}),
                    listed(world, 2s, {early, "1.5s power off a, back in 100ms"}),
                    listed(world, 4s, {}), listed(world, 4s, {"0s pause a for 1s"})}) ==
        Moments{{}, 2s, 2s, 1s, 0s, 0s});
}

TEST_CASE("a checkpoint that has lost private pages of a file is not used again") {
  const WorldDescription world = world_of_subject({"truncate"});
  CHECK(resumed_at(world, branches_of(world)) == Moments{{}, {}, {}});
}

TEST_CASE("a host's memory runs out in the same runs, whatever pages a checkpoint shares") {
  for (const char* const deed : {"read", "write"}) {
    WorldDescription world = world_of_subject({deed});
    const bool is_killed = std::string_view(deed) == "write";
    const std::vector<RunRequest> requests = branches_of(world);
    CHECK(resumed_at(world, requests) == Moments{{}, {}, {}});
    const Scenario scenario(world);
    const RunResult run =
        Runner({world, scenario}, {.checkpoints = always}).run(requests.front()).result;
    CHECK(std::ranges::any_of(run.totals.warnings, [](const RunWarning& each) {
            return each.text.contains("out of memory");
          }) == is_killed);
  }
}

TEST_CASE("a fault that the end of the phase has cut short ties the past to that duration") {
  const WorldDescription world =
      world_of_steps([](Simulation&, Env& env) { env.probes.reached("step"); });
  const std::string fault = "0s pause a for 2.5s at the 8th \"step\"";
  CHECK(resumed_at(world, {listed(world, 3s, {fault}), listed(world, 5s, {fault}),
                           listed(world, 4s, {fault})}) == Moments{{}, 0s, 2s});
}

TEST_CASE("a world that reads its duration or its faults only shares its past with equal ones") {
  const WorldDescription of_duration =
      world_of_steps([](Simulation& sim, Env&) { CHECK(sim.duration() > 0s); });
  CHECK(resumed_at(of_duration,
                   {listed(of_duration, 3s, {}), listed(of_duration, 3s, {"2s pause a for 1s"}),
                    listed(of_duration, 4s, {})}) == Moments{{}, 2s, 0s});
  const WorldDescription of_faults =
      world_of_steps([](Simulation& sim, Env&) { CHECK(sim.scenario().listed); });
  CHECK(resumed_at(of_faults, {listed(of_faults, 3s, {}), listed(of_faults, 3s, {}, {{2s, 5}}),
                               listed(of_faults, 3s, {"2s pause a for 1s"})}) ==
        Moments{{}, 2s, 0s});
}

TEST_CASE("another seed or world starts again, and random faults only share branch points") {
  const WorldDescription world = world_of_steps(&do_nothing);
  RunRequest other_seed = listed(world, 3s, {});
  other_seed.seed = 2;
  const auto random = [](Duration at, std::uint64_t seed) {
    return RunRequest{.seed = 2, .branches = {{at, seed}}, .checkpoints = {at}};
  };
  CHECK(resumed_at(world, {listed(world, 3s, {}), other_seed, random(3s, 1), random(3s, 2),
                           random(7s, 2), random(7s, 3), random(1s, 3)}) ==
        Moments{{}, {}, {}, 3s, 3s, 7s, {}});
}

TEST_CASE("there is no checkpoint without the memory or the events for it") {
  const WorldDescription world = world_of_steps(&do_nothing);
  CHECK(resumed_at(world, branches_of(world)) == Moments{{}, 2s, 2s});
  CHECK(resumed_at(world, branches_of(world), {.bytes = 4096}) == Moments{{}, {}, {}});
  CHECK(resumed_at(world, branches_of(world), {UINT64_MAX, 1'000'000}) == Moments{{}, {}, {}});
}

TEST_CASE("a real file is read on from its offset, and a real write is still noticed") {
  const auto file = std::make_shared<std::ifstream>();
  const WorldDescription world = world_of_steps([file](Simulation& sim, Env& env) {
    if (env.clock.now() == TimePoint()) *file = std::ifstream(PICCOLO_CHECKPOINT_SUBJECT);
    file->ignore(300);
    const auto offset = static_cast<std::int64_t>(file->tellg());
    if (env.clock.now() < TimePoint(2900ms)) return;
    sim.warn(std::to_string(offset));
    const std::filesystem::path path =
        std::filesystem::temp_directory_path() / std::to_string(getpid());
    std::ofstream(path) << 'x';
    std::filesystem::remove(path);
  });
  const Scenario scenario(world);
  Runner runner({world, scenario}, {.checkpoints = always});
  const std::vector<RunWarning> first = runner.run(listed(world, 3s, {})).result.totals.warnings;
  const RunReply second = runner.run(listed(world, 3s, {}));
  CHECK(second.resumed_at == 2s);
  CHECK(second.result.totals.warnings.at(0) == first.at(0));
  CHECK(std::ranges::count(second.result.totals.warnings, true, &RunWarning::is_refusal) == 1);
}

TEST_CASE("a branch that crashes or hangs fails its run, and leaves no process") {
  // A sanitizer reports SIGSEGV slowly, and with a process of its own.
  static constexpr int crash_signal = test::sanitized ? SIGABRT : SIGSEGV;
  static_cast<void>(std::signal(SIGABRT, SIG_DFL));  // not the handler of Catch2
  const WorldDescription world = world_of_steps([](Simulation& sim, Env& env) {
    if (env.clock.now() < TimePoint(3500ms)) return;
    if (sim.duration() == 4s) static_cast<void>(std::raise(crash_signal));
    for (volatile bool is_stuck = true; is_stuck;) continue;
  });
  const Scenario scenario(world);
  // Orphans would become children of this process.
  REQUIRE(prctl(PR_SET_CHILD_SUBREAPER, 1) == 0);
  {
    Runner runner({world, scenario}, {.patience = 300ms, .checkpoints = always});
    for (const auto& [duration, invariant] : {std::pair(4s, "crash"), std::pair(5s, "hang")}) {
      CHECK_FALSE(runner.run(listed(world, 3s, {})).result.violation);
      const RunResult run = runner.run(listed(world, duration, {})).result;
      REQUIRE(run.violation);
      CHECK(run.violation->invariant == invariant);
      CHECK(run.violation->at >= 3500ms);
    }
    CHECK_FALSE(runner.run(listed(world, 3s, {})).result.violation);
  }
  CHECK(waitpid(-1, nullptr, WNOHANG) == -1);
  CHECK(errno == ECHILD);
}

}  // namespace piccolo::sim
