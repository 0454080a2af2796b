#include "stress_test.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "piccolo/posix/detail/thread_list.hpp"
#include "run/run_preemptions.hpp"
#include "search/run_seeds.hpp"

namespace piccolo::programs {
namespace {

using namespace std::chrono_literals;

class StressTest final : public Observer {
 public:
  StressTest(sim::Simulation& simulation, const ProgramStates& states, std::string name,
             posix::Executable test)
      : simulation_(simulation), states_(states), name_(std::move(name)) {
    const HostId host = simulation.add_host(name_);
    simulation.add_node(host, name_,
                        [this, program = posix::executable(std::move(test))](Env& env) {
                          env_ = &env;
                          return program(env);
                        });
    simulation.world().add_observer(*this);
    simulation.eventually(
        name_ + " ends", 5min, [this] { return has_ended_; },
        [this] {
          return "it is deadlocked, or needs a longer `--recovery-timeout`" +
                 posix::describe_threads(*env_);
        });
  }

 private:
  void program_exited(ProcessId process, int code) override {
    has_ended_ = true;
    simulation_.evaluated(name_ + " succeeds", 1, 1);
    if (code != 0)
      simulation_.violated(name_ + " succeeds",
                           "its exit code was " + states_.of(process).describe_exit());
  }

  sim::Simulation& simulation_;
  const ProgramStates& states_;
  const std::string name_;
  Env* env_ = nullptr;  // until it has ended
  bool has_ended_ = false;
};

}  // namespace

bool is_stress_test(const sim::Scenario& scenario) noexcept {
  return std::ranges::any_of(scenario.programs.nodes, &sim::ProgramSection::stress);
}

void add_stress_test(sim::Simulation& simulation, posix::Executable test,
                     const ProgramStates& states) {
  const sim::Scenario& scenario = simulation.scenario();
  const sim::Programs& programs = scenario.programs;
  const sim::ProgramSection& section = programs.nodes.front();
  if (programs.nodes.size() > 1 || section.count > 0 || !programs.clients.empty() ||
      programs.setup.run || programs.final.run || section.init || section.ready ||
      section.upgrade || !section.actions.empty()) {
    return simulation.refuse(
        "a stress test is one command that runs alone; remove `stress`, or the other commands");
  }
  FaultSet faults = enabled_faults(scenario);
  faults.remove(FaultKind::preempt);
  if (!faults.empty())
    return simulation.refuse(
        "a stress test has no faults but preemptions; use `--faults none`, or `--client` to test "
        "with faults");
  test.restarts_after.reset();
  test.lock_delay_max = 100ms;
  World& world = simulation.world();
  piccolo::detail::Preemptions::of(world).is_stress_test = true;
  simulation.keep<StressTest>(simulation, states, section.name, std::move(test));
  if (!sim::has_random_preemptions(scenario) || scenario.listed) return;
  simulation.expect_in_some_run(
      "no other thread or process ran while one was preempted, so all schedules were alike",
      [&world] { return world.fault_counts()[FaultKind::preempt].observed > 0; });
}

// These seeds have no preemptions, since those can make a flaky test fail nearly always.
std::string explain_broken_test(const sim::WorldDescription& world, const sim::Scenario& scenario,
                                const sim::CampaignOptions& campaign) {
  constexpr std::uint64_t more_seeds = 10;
  sim::Scenario calm = scenario;
  sim::turn_off_random_preemptions(calm);
  sim::CampaignOptions options;
  options.fork = campaign.fork;
  options.jobs = campaign.jobs;
  options.time_budget = campaign.time_budget;
  options.seed_patience = campaign.seed_patience;
  options.interrupted = campaign.interrupted;
  options.check_ppm = 0;
  options.failures_max = more_seeds;
  options.seeds = {1, more_seeds};
  const sim::CampaignResult result = sim::run_seeds(world, calm, options);
  if (scenario.listed || result.failed == 0 || result.failed < result.totals.runs) return {};
  return fmt::format(
      "the test is broken rather than flaky: every schedule failed, and so did {} without "
      "preemptions\n",
      result.failed);
}

}  // namespace piccolo::programs
