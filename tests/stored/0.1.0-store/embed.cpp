// What a test runner uses: World with faults in code, scenarios, run_world, run_campaign,
// executables.
#include <cstdio>

#include "all_headers.hpp"
#include "piccolo/config/quantities.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/campaign.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/sim/scenario_file.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/usage.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

Task<void> idle(Env& env) { [[maybe_unused]] const auto slept = co_await env.clock.sleep_for(1h); }

bool faults_in_code() {
  WorldOptions options;
  options.link.latency.shape = LatencyModel::Shape::uniform;
  options.link.latency.spread = 1ms;
  options.link.loss_ppm = *parse_percentage("0.1");
  options.tcp.send_buffer = options.udp.receive_buffer =
      static_cast<std::uint32_t>(*parse_size("64KiB"));
  options.disk.sync = 1ms;
  options.ready_order = ReadyOrder::fifo;
  World world(1, options);
  const HostId a = world.add_host("a"), b = world.add_host("b");
  const ProcessId p = world.add_process(a, "p", &idle);
  world.set_link(a, b, options.link);
  world.set_tcp(a, TcpOptions{});
  world.set_disk(a, DiskOptions{});
  world.set_ephemeral_ports(a, PortRange{40000, 40100});
  world.start(p);
  const LastingFault lasting[] = {Refuse{a},
                                  Delay{a, b, 1ms},
                                  Cut{a, b},
                                  Partition{a, b},
                                  Split{{a}},
                                  Crash{p},
                                  PowerLoss{a},
                                  Loss{a, b, 1000},
                                  Duplicate{a, b, 1000},
                                  Reorder{a, b, 1000, 1ms},
                                  Hold{a, b},
                                  Throttle{a, b, 1000},
                                  Clog{a},
                                  Pause{p},
                                  ClockDrift{a, 100},
                                  PortTaken{a, 80},
                                  NoDescriptors{p},
                                  ShortIo{a},
                                  NameTrouble{a, NameTrouble::What::unknown},
                                  SlowDisk{a, 1ms},
                                  StalledDisk{a},
                                  DiskError{a, DiskError::Of::syncs},
                                  FullDisk{a},
                                  TornWrites{a},
                                  MisdirectedWrites{a},
                                  NewDisk{a},
                                  IgnoredSyncs{a}};
  for (const LastingFault& fault : lasting) {
    InjectedFault handle = world.inject(fault);
    world.run_until(world.now() + 1ms);
    handle.heal();
  }
  const InstantFault instant[] = {
      RefuseConnect{a, b, 1}, Hup{a, b, HangUp::reset, 0}, HupAny{HangUp::end_of_stream, 0},
      Swizzle{{a, b}, 1s, 0}, ClockStep{a, -3s},           BitFlip{p, 0}};
  for (const InstantFault& fault : instant) world.inject(fault);
  world.inject(Pause{p}).heal_at(TimePoint(3s));
  world.at(TimePoint(4s), [&] { world.inject(Cut{a, b}).detach(); });
  world.run_until(TimePoint(5s));
  world.kill(p);
  world.power_off(a);
  world.power_on(a);
  world.restart(p);
  world.reseed(2);
  world.stop(p);
  return world.run_until_idle() && !world.failure() && !world.running(p) && world.powered(a) &&
         world.host_name(b) == "b" && world.open_sockets(p) == 0 && world.events() > 0 &&
         world.fault_counts()[FaultKind::partition].injected > 0;
}

void build(sim::Simulation& sim) {
  auto& lines = sim.keep<int>(0);
  posix::Executable program;
  program.path = "/bin/sh";
  program.arguments = {"-c", "echo $WORD"};
  program.called_as = "sh";
  program.environment = {"WORD=hello"};
  program.ended = [&sim](int code) {
    if (code != 0) sim.violated("exit code", std::to_string(code));
  };
  program.printed = [&lines](std::string_view line) { lines += line == "hello"; };
  program.lock_delay_max = 1ms;
  program.restarts_after = 10s;
  program.busy_max = 1s;
  sim.add_node(sim.add_host("n1"), "n1", posix::executable(program));
  sim.add_client("c1", posix::executable("/bin/sh", {"-c", "true"}));
  sim.eventually("it speaks", 30s, [&lines] { return lines > 0; });
}

int main() {
  std::vector<sim::WorldDescription> worlds(1);
  worlds[0].name = "shell";
  worlds[0].build = &build;
  sim::Scenario scenario(worlds[0]);
  scenario.duration = 1s;
  scenario.faults = FaultSet::none();
  scenario.heal = sim::Heal::all;
  scenario.order = ReadyOrder::fifo;
  const auto loaded = sim::parse_scenario(sim::to_toml(scenario, "shell"), "shell.toml", worlds);
  if (!loaded || !sim::load_scenario("calm", worlds) || sim::built_in_scenarios().empty())
    return sim::exit_usage;
  const auto& [world, again] = *loaded;  // as `shrink --emit-test` writes it
  if (sim::complaint_about(*world, again) ||
      (again.repro && again.repro->seed > 0 && again.repro->invariant.empty()))
    return sim::exit_usage;
  const sim::RunResult run = sim::run_world(*world, again, 1);
  if (run.violation)
    return run.violation->liveness
               ? sim::exit_liveness
               : static_cast<int>(run.violation->invariant.size() + run.violation->detail.size());
  sim::CampaignOptions options;
  options.seeds = {1, 2};
  options.shard = sim::Shard{0, 1};
  options.jobs = 1;
  options.fork = true;
  options.failures_max = 1;
  options.time_budget = 40s;
  options.check_ppm = 0;
  options.seed_patience = 30s;
  options.progress = [](const sim::CampaignProgress&) {};
  options.failed = [](const sim::RunResult& failed) {
    std::puts(sim::signature(*failed.violation).c_str());
  };
  const sim::CampaignResult result = sim::run_campaign(*world, again, options);
  const bool works = result.failed == 0 && result.groups.empty() && result.totals.runs == 2 &&
                     result.end == sim::CampaignEnd::all_seeds && run.seed == 1 &&
                     run.trace_hash != 0 && faults_in_code();
  return works ? sim::exit_passed : sim::exit_failed;
}
