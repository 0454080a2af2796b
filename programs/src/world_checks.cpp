#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "checks/checks.hpp"
#include "checks/fail_line.hpp"
#include "health/world_clients.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "piccolo/programs/checks.hpp"
#include "piccolo/sim/scenario.hpp"
#include "run/printed_checks.hpp"
#include "run/run_facts.hpp"
#include "world_nodes.hpp"

namespace piccolo::programs {
namespace {

Checks& checks_of_world(sim::Simulation& simulation, Checks::Mode mode_if_new) {
  Checks* const existing = Checks::of(simulation);
  return existing != nullptr ? *existing : simulation.keep<Checks>(simulation, mode_if_new);
}

class LinkedChecks final : public sim::PrintedChecks {
 public:
  void attach(sim::Simulation& simulation, std::size_t nodes) const override {
    Checks& checks = checks_of_world(simulation, Checks::Mode::implicit);
    if (checks.mode() == Checks::Mode::programs) return;
    for (std::size_t each = nodes; each < simulation.world().process_count(); ++each)
      checks.add(static_cast<ProcessId>(each), Checks::Source::client);
    WorldNodes* const added = WorldNodes::of(simulation);
    if (checks.mode() == Checks::Mode::world) {
      World& world = simulation.world();
      const auto has_result = [&clients = simulation.keep<WorldClients>(world, checks, nodes)] {
        return clients.has_result();
      };
      if (world.process_count() > nodes) simulation.facts().have_clients_worked = has_result;
      // Not for worlds that only use released calls, because `--strict` would begin to fail them.
      if (added != nullptr) {
        simulation.facts().require(
            {.complaint = "no program printed a check, and no client exited with 0; `replay` shows "
                          "what they did",
             .is_advisory = true,
             .kind = sim::Requirement::Kind::check_is_printed},
            has_result);
      }
    }
    if (added != nullptr) added->finish(nodes, checks);
  }

  Line classify(std::string_view line) const override {
    if (parse_fail_line(line)) return Line::check;
    const CheckRow* const row = find_check_row(check_text_of(line).value_or(""));
    if (row == nullptr) return Line::ordinary;
    return row->lists_final_state ? Line::listing : Line::check;
  }

  bool is_unread(std::string_view /*line*/) const override { return false; }

  bool has_name(std::string_view check, std::string_view name) const override {
    const CheckRow* const row = find_check_row(check);
    return row != nullptr && check == fmt::format("{} {}", row->keyword, name);
  }
};

}  // namespace

Program checked(sim::Simulation& simulation, posix::Executable program) {
  Checks& checks = checks_of_world(simulation, Checks::Mode::world);
  Checks::prepare(program);
  program.line_buffered = true;
  // Only the start tells which process this is. `attach` has already added all but the nodes.
  return [&checks, start = posix::executable(std::move(program))](Env& env) {
    checks.add_if_node(piccolo::program_events::process_of(env));
    return start(env);
  };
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
  const std::string invariant = simulation.facts().await(
      "final succeeds", within,
      [&exit_code, &checks] { return exit_code == 0 && !checks.must_repeat_final(); },
      [&exit_code] {
        return exit_code ? fmt::format("its last exit code was {}", *exit_code)
                         : std::string("it has not exited");
      });
  simulation.facts().subjects[invariant] = process;
  return process;
}

}  // namespace piccolo::programs

// `sim` calls this through a weak reference.
extern "C" const piccolo::sim::PrintedChecks* piccolo_check_executables();

extern "C" const piccolo::sim::PrintedChecks* piccolo_check_executables() {
  static const piccolo::programs::LinkedChecks checks;
  return &checks;
}
