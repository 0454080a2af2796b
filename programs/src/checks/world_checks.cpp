#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "checks/checks.hpp"
#include "piccolo/programs/checks.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::programs {
namespace {

Checks& checks_of_world(sim::Simulation& simulation, Checks::Mode mode_if_new) {
  Checks* const existing = Checks::of(simulation);
  return existing != nullptr ? *existing : simulation.keep<Checks>(simulation, mode_if_new);
}

}  // namespace

Program checked(sim::Simulation& simulation, posix::Executable program) {
  checks_of_world(simulation, Checks::Mode::world);
  Checks::prepare(program);
  program.line_buffered = true;
  return posix::executable(std::move(program));
}

ProcessId add_final(sim::Simulation& simulation, posix::Executable program, Duration within) {
  auto& exit_code = simulation.keep<std::optional<int>>();
  program.restarts_after = program.restarts_after.value_or(std::chrono::seconds(1));
  Checks& checks = checks_of_world(simulation, Checks::Mode::world);
  program.next_start = [&exit_code, &checks, delay = program.restarts_after](int code) {
    exit_code = code;
    return code == 0 && !checks.must_repeat_final() ? std::nullopt : delay;
  };
  const HostId host = simulation.add_helper_host("final");
  const ProcessId process =
      simulation.add_helper(host, "final", checked(simulation, std::move(program)));
  checks.add(process, Checks::Source::final);
  within = simulation.scenario().recovery_timeout.value_or(within);
  simulation.at_heal([&world = simulation.world(), &checks, process, within] {
    world.start(process);
    world.at(world.now() + within, [&checks] {
      if (checks.must_repeat_final()) checks.recovery_timed_out();
    });
  });
  simulation.eventually(
      "final succeeds", within,
      [&exit_code, &checks] { return exit_code == 0 && !checks.must_repeat_final(); },
      [&exit_code] {
        return exit_code ? fmt::format("its last exit code was {}", *exit_code)
                         : std::string("it has not exited");
      });
  return process;
}

}  // namespace piccolo::programs

// `sim` calls this after `build`, through a weak reference. The first processes are the nodes.
extern "C" void piccolo_check_executables(piccolo::sim::Simulation& simulation, std::size_t nodes);

extern "C" void piccolo_check_executables(piccolo::sim::Simulation& simulation, std::size_t nodes) {
  using piccolo::programs::Checks;
  Checks& checks = piccolo::programs::checks_of_world(simulation, Checks::Mode::implicit);
  if (checks.mode() == Checks::Mode::programs) return;
  for (std::size_t each = nodes; each < simulation.world().process_count(); ++each)
    checks.add(static_cast<piccolo::ProcessId>(each), Checks::Source::client);
}
