// The C++ names that are new in 70d03fb.

#include <iostream>
#include <piccolo/net_sim/faults.hpp>
#include <piccolo/posix/executable.hpp>
#include <piccolo/sim.hpp>
#include <piccolo/sim/client_operation.hpp>
#include <piccolo/sim/scenario.hpp>

#include "all_headers.hpp"

using namespace std::chrono_literals;
using piccolo::Env;
using piccolo::Task;
namespace sim = piccolo::sim;

Task<void> server(Env& env) {
  auto listener = env.network.listen(7000);
  while (listener) {
    auto stream = co_await listener->accept();
    if (!stream) co_return;
    const auto line = co_await stream->read_line(100);
    if (!line) continue;
    const auto sent = co_await stream->write_message(*line);
    if (sent) env.probes.reached("answered");
  }
}

Task<void> client(Env& env, std::uint64_t& answers) {
  for (;;) {
    const auto slept = co_await env.clock.sleep_for(env.random.between(100ms, 200ms));
    if (!slept) co_return;
    auto stream = co_await env.network.connect("db", 7000);
    if (!stream) continue;
    const std::string number = std::to_string(env.random.between(1, 6));
    const auto begun = co_await stream->write_text("n");
    const auto ended = co_await stream->write_line(number);
    const auto reply = co_await stream->read_message();
    if (begun && ended && reply && *reply == "n" + number) ++answers;
  }
}

void build(sim::Simulation& simulation) {
  auto& answers = simulation.keep<std::uint64_t>(0);
  const auto node = simulation.add_node(simulation.add_host("db"), "db", &server);
  simulation.add_client("c", [&](Env& env) { return client(env, answers); });
  simulation.role("leader", [node] { return std::vector{node}; });
  simulation.progress([&] { return answers; });
  simulation.upgradable(node, [] {});
  simulation.set_stop_timeout(node, 2s);
  simulation.always("few", [&] { return answers < 1'000'000; });
  simulation.group_by_name("few");
  simulation.require_in_some_run("no answer", [&] { return answers > 0; });
  simulation.describe_messages([](std::string_view bytes) { return std::string(bytes); }, 7000);
}

void only_compiled(sim::Simulation& simulation, const sim::WorldDescription& description) {
  piccolo::posix::Executable program;
  program.directory = ".";
  program.line_buffered = program.may_daemonize = program.children_may_crash =
      program.ends_daemons = program.may_abort = true;
  program.next_start = [](int) { return std::optional<piccolo::Duration>(1s); };
  simulation.stop(simulation.add_helper(simulation.add_helper_host("h"), "h",
                                        piccolo::posix::executable(program)));
  simulation.set_up(
      simulation.scenario().recovery_timeout.value_or(1s), [] {}, [] { return true; }, nullptr);
  simulation.precondition("few");
  simulation.warn("text");
  simulation.reject("text");
  simulation.export_operations(simulation.keep<std::vector<sim::ClientOperation>>());
  piccolo::World& world = simulation.world();
  const piccolo::TimePoint end(1s);
  world.add_name("group", {0, 1});
  world
      .inject(piccolo::Filter{
          .from = 0, .to = 1, .packets = {.port = 7000}, .action = piccolo::Filter::Action::reset})
      .heal_at(end);
  world.inject(piccolo::DeadAddress{.host = 0, .refuses = true}).heal_at(end);
  world.inject(piccolo::NewAddress{.host = 0}).heal_at(end);
  world.inject(piccolo::Suspend{.host = 0}).heal_at(end);
  world.inject(piccolo::ReadError{.host = 0, .files = "wal/*"}).heal_at(end);
  world.inject(piccolo::ResetFlows{.a = 0, .b = 1});
  world.inject(piccolo::ForgetFlows{.a = 0, .b = 1});
  std::cout << sim::check(description) << sim::check(build, "1..2")
            << sim::check_repro({}, "").report();
}

int main(int argc, char** argv) {
  if (argc > 1) return sim::run(argc, argv, build);
  const sim::CheckResult good = sim::check(build, 2, {"--faults", "none", "--jobs", "1"});
  const auto wrong = [](sim::Simulation& simulation) {
    build(simulation);
    simulation.at_end("wrong", [] { return std::string("always"); });
  };
  const sim::CheckResult bad = sim::check(wrong, {5, 6}, {"--faults", "none", "--jobs", "1"});
  std::cout << good << bad;
  return bad.exit_code() == 1 && good ? 0 : 1;
}
