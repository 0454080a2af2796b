#include "supervisor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "fail_line.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::posix {
namespace {

// A server that finds its files damaged exits soon after its start, but not at once.
constexpr Duration uptime_min = std::chrono::seconds(5);
constexpr std::size_t last_line_max = 100;  // characters

}  // namespace

Supervisor::Supervisor(sim::Simulation& simulation, Duration recovery_timeout)
    : simulation_(simulation), world_(simulation.world()), recovery_timeout_(recovery_timeout) {
  world_.add_observer(*this);
  simulation_.at_heal([this] { begin_recovery(); });
}

// A condition that is met stays met. So that of a node waits for all other programs: the node must
// be running when the recovery ends.
void Supervisor::add_node(ProcessId process) {
  const Program& node = programs_[process];
  const std::string name = world_.process_name(process) + " keeps running";
  const auto recovered = [this](const Program& each) { return has_recovered(each); };
  simulation_.eventually(
      name, recovery_timeout_,
      [this, &node, recovered] {
        return is_out_of_time() ? recovered(node)
                                : std::ranges::all_of(std::views::values(programs_), recovered);
      },
      [&node] { return describe(node); });
  simulation_.precondition(name);
}

void Supervisor::add_client(ProcessId process) {
  Program& client = programs_[process];
  client.is_client = true;
  simulation_.eventually(
      world_.process_name(process) + " succeeds", recovery_timeout_,
      [this, &client] { return has_recovered(client); }, [&client] { return describe(client); });
}

void Supervisor::program_started(ProcessId process) {
  Program& program = programs_.at(process);
  ++program.starts;
  program.running_since = world_.now();
  program.last_line.clear();
  if (deadline_ && !program.is_client) check_again_at(stable_from(program));
}

// The output of a node is never a verdict, because servers log their users' data.
void Supervisor::program_printed(ProcessId process, std::string_view line) {
  constexpr std::size_t utf8_bytes_max = 4;
  Program& program = programs_.at(process);
  if (const std::string_view text = without_blanks(line); !text.empty())
    program.last_line = text.substr(0, utf8_bytes_max * (last_line_max + 1));
  if (!program.is_client) return;
  const std::string& name = world_.process_name(process);
  if (const auto failure = parse_fail_line(line)) {
    simulation_.violated(failure->name, failure->text.empty() ? name : name + ": " + failure->text);
  } else if (line.contains("@fail ")) {
    simulation_.warn(name +
                     " printed `@fail` inside a line; only at its start does it fail a seed");
  }
}

void Supervisor::program_exited(ProcessId process, int code) {
  Program& program = programs_.at(process);
  program.last_exit = Exit{code, world_.now() - *program.running_since, program.last_line};
  program.running_since.reset();
  if (!deadline_) return;
  if (code == 0) program.succeeded_in_recovery = true;
  if (code != 0) ++program.errors_in_recovery;
}

// A success before a crash says nothing about the files that the next start finds.
void Supervisor::process_ended(ProcessId process, bool /*killed*/) {
  Program& program = programs_.at(process);
  program.running_since.reset();
  if (program.last_exit && program.last_exit->code == 0) program.last_exit.reset();
}

void Supervisor::begin_recovery() {
  deadline_ = world_.now() + recovery_timeout_;
  check_again_at(*deadline_);
  for (const Program& program : std::views::values(programs_)) {
    if (!program.is_client && program.running_since) check_again_at(stable_from(program));
  }
}

// Conditions are checked after each action, even if no program runs.
void Supervisor::check_again_at(TimePoint when) {
  if (when > world_.now()) world_.at(when, [] {});
}

// A node that fails again and again is running most of the time, too. So after a restart, it must
// outlive the start that failed.
TimePoint Supervisor::stable_from(const Program& node) const {
  if (node.starts == 1) return *node.running_since;
  const Duration failed_after = node.last_exit ? node.last_exit->uptime : Duration(0);
  return *node.running_since + std::min(failed_after + uptime_min, recovery_timeout_ / 2);
}

bool Supervisor::is_out_of_time() const { return world_.now() >= *deadline_; }

bool Supervisor::has_recovered(const Program& program) const {
  if (program.is_client) return program.succeeded_in_recovery;
  if (program.last_exit && program.last_exit->code == 0) return true;
  if (!program.running_since) return false;
  return world_.now() >= stable_from(program) ||
         (is_out_of_time() && program.errors_in_recovery <= 1);
}

std::string Supervisor::describe(const Program& program) {
  std::string text;
  if (program.last_exit && program.last_exit->code != 0) {
    const std::string& line = program.last_exit->last_line;
    text = fmt::format("its last exit code was {}, {}", program.last_exit->code,
                       line.empty() ? "without any output"
                                    : fmt::format("after `{}`", printable(line, last_line_max)));
  }
  if (program.running_since && program.errors_in_recovery == 0) {
    text += fmt::format("{}it started at {} s and has not exited", text.empty() ? "" : "; ",
                        format_seconds(program.running_since->time_since_epoch()));
  }
  return text;
}

}  // namespace piccolo::posix
