#include "recovery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "run/run_facts.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

// A server that finds its files damaged exits soon after its start, but not at once.
constexpr Duration uptime_min = std::chrono::seconds(5);

}  // namespace

// Of conditions that fail together, the first is reported. So causes come before their effects.
Recovery::Recovery(sim::Simulation& simulation, const RunProcesses& processes,
                   ProgramStates& states, Checks& checks, Duration timeout)
    : simulation_(simulation),
      world_(simulation.world()),
      processes_(processes),
      states_(states),
      checks_(checks),
      timeout_(timeout) {
  world_.add_observer(*this);
  simulation_.at_heal([this] { begin(); });
  checks_.requests().when_all_ended(
      [this] { world_.at(world_.now(), [this] { stop_clients(); }); });
  for (const RunProcesses::Node& node : processes.nodes) require_running(node.run);
  for (const RunProcesses::Node& node : processes.nodes) {
    if (!node.ready) continue;
    const std::string name = world_.process_name(node.run) + " becomes ready";
    require_success(*node.ready, name);
    simulation_.facts().subjects[name] = node.run;
    simulation_.precondition(name);
  }
  for (const RunProcesses::Client& client : processes.clients) {
    if (client.must_succeed)
      require_success(client.run, world_.process_name(client.run) + " succeeds");
  }
  if (processes.final) require_success(*processes.final, "final succeeds");
}

// A condition that is met stays met. So that of a node waits for all other programs: the node must
// be running when the recovery ends.
void Recovery::require_running(ProcessId node) {
  const std::string name = world_.process_name(node) + " keeps running";
  simulation_.facts().subjects[name] = node;
  simulation_.eventually(
      name, timeout_, [this, node] { return is_out_of_time() ? is_up(node) : is_complete(); },
      [this, node] { return describe(node); });
  simulation_.precondition(name);
}

void Recovery::require_success(ProcessId process, std::string invariant) {
  awaited_.insert(process);
  simulation_.facts().subjects[invariant] = process;
  simulation_.eventually(
      std::move(invariant), timeout_, [this, process] { return !awaited_.contains(process); },
      [this, process] { return describe_node_of(process) + describe(process); });
}

void Recovery::program_started(ProcessId process) {
  if (deadline_ && process < processes_.nodes.size()) check_again_at(stable_from(process));
  if (!restarting_.contains(process)) return;
  world_.at(world_.now(), [this, process] {
    if (restarting_.erase(process) > 0) ask_if_ready(processes_.nodes[process]);
    advance();
  });
}

void Recovery::program_exited(ProcessId process, int code) {
  const bool is_of_client = std::ranges::any_of(processes_.clients, [process](const auto& client) {
    return client.run == process && !client.must_succeed && client.has_own_host;
  });
  const ProgramState& program = states_.of(process);
  const bool has_no_disk_faults = is_of_client || process == processes_.final;
  const bool is_first_start = process < processes_.nodes.size() && program.starts_of_command == 1;
  if (program.has_syntax_error() || (has_no_disk_faults && code == exit_not_found) ||
      ((has_no_disk_faults || is_first_start) && program.lacks_program())) {
    simulation_.reject(fmt::format("{} failed with exit code {}; fix the command",
                                   program.describe_command(), program.describe_exit()));
  }
  if (!deadline_) return;
  if (code != 0) ++errors_[process];
  if (process == processes_.final && checks_.must_repeat_final()) return;
  if (code == 0 && awaited_.erase(process) > 0) world_.at(world_.now(), [this] { advance(); });
}

void Recovery::process_ended(ProcessId /*process*/, bool /*killed*/) {
  if (deadline_ && processes_.final) world_.at(world_.now(), [this] { advance(); });
}

void Recovery::begin() {
  deadline_ = world_.now() + timeout_;
  // Before the verdicts of this class, because a failed check says more.
  world_.at(*deadline_, [this] { checks_.recovery_timed_out(); });
  states_.begin_recovery();
  if (processes_.final && is_lost(*processes_.final)) {
    return simulation_.reject(
        "`final` runs on a host that `may_lose` lets stay down; move it, or remove `may_lose`");
  }
  std::erase_if(awaited_, [this](ProcessId each) { return is_lost(each); });
  // Not at once, so that the tests' own timeouts come first.
  const auto is_test = [](const RunProcesses::Client& each) { return each.must_succeed; };
  if (!simulation_.facts().faults.empty() && std::ranges::any_of(processes_.clients, is_test)) {
    for (const Duration after : {timeout_ / 4, timeout_ / 2})
      world_.at(world_.now() + after, [this] { free_tests(); });
  }
  for (const RunProcesses::Client& client : processes_.clients) {
    if (client.ends_by_itself)
      world_.at(world_.now() + timeout_ / 3, [this, &client] { simulation_.stop(client.run); });
  }
  for (const RunProcesses::Node& node : processes_.nodes) {
    if (is_lost(node.run)) continue;
    const ProgramState& program = states_.of(node.run);
    if (program.is_held) world_.restart(node.run);
    if (program.running_since) check_again_at(stable_from(node.run));
    if (program.is_stopping) restarting_.insert(node.run);
    if (!program.is_stopping) ask_if_ready(node);
  }
  if (!checks_.requests().is_waiting()) stop_clients();
}

// A test without timeouts says nothing about its service. With `@begin`, the client is itself under
// test.
void Recovery::free_tests() {
  for (const RunProcesses::Client& client : processes_.clients) {
    if (!awaited_.contains(client.run) || checks_.requests().has_open(client.run)) continue;
    if (detail::FaultEffects::reset_dead_connections(world_, client.run) > 0)
      simulation_.note(
          fmt::format("{} still has connections that a fault has killed; they are reset",
                      world_.process_name(client.run)));
  }
}

void Recovery::ask_if_ready(const RunProcesses::Node& node) {
  if (!node.ready) return;
  world_.start(*node.ready);
  limit_attempt(*node.ready, timeout_ / 6);
}

// All clients run until no request is awaited, because one may need another to finish.
void Recovery::stop_clients() {
  for (const RunProcesses::Client& client : processes_.clients) {
    if (!client.must_succeed && !client.ends_by_itself) simulation_.stop(client.run);
  }
  advance();
}

// `final` waits until the clients have ended, so that it sees all that they were promised.
void Recovery::advance() {
  if (!processes_.final || has_final_begun_ || awaited_.size() > 1 || !restarting_.empty() ||
      checks_.requests().is_waiting())
    return;
  for (const RunProcesses::Client& client : processes_.clients) {
    if (!client.ends_by_itself) simulation_.stop(client.run);
  }
  const auto runs = [this](const auto& client) { return world_.running(client.run); };
  if (std::ranges::any_of(processes_.clients, runs)) return;
  has_final_begun_ = true;
  if (before_final_) before_final_();
  world_.start(*processes_.final);
}

// A server that is still recovering may never answer a request, although it would answer the next.
void Recovery::limit_attempt(ProcessId ready, Duration limit) {
  const TimePoint since = states_.of(ready).running_since.value_or(world_.now());
  if (since + limit >= *deadline_) return;
  world_.at(since + limit, [this, ready, limit] {
    if (!awaited_.contains(ready)) return;
    const auto& running_since = states_.of(ready).running_since;
    const bool hangs = running_since && world_.now() - *running_since >= limit;
    if (hangs) world_.restart(ready);
    limit_attempt(ready, hangs ? 2 * limit : limit);
  });
}

// Conditions are checked after each action, even if no program runs.
void Recovery::check_again_at(TimePoint when) {
  if (when > world_.now()) world_.at(when, [] {});
}

// A node that fails again and again is running most of the time, too. So after a restart, it must
// outlive the start that failed.
TimePoint Recovery::stable_from(ProcessId node) const {
  const ProgramState& program = states_.of(node);
  const TimePoint since = program.running_since.value_or(TimePoint());
  if (program.starts == 1) return since;
  const Duration failed_after = program.last_exit ? program.last_exit->uptime : Duration(0);
  return since + std::min(failed_after + uptime_min, timeout_ / 2);
}

bool Recovery::is_out_of_time() const { return deadline_ && world_.now() >= *deadline_; }

bool Recovery::is_lost(ProcessId process) const {
  return simulation_.facts().lost_hosts.contains(world_.process_host(process));
}

bool Recovery::is_up(ProcessId node) const {
  if (is_lost(node)) return true;
  const ProgramState& program = states_.of(node);
  if (restarting_.contains(node)) return false;
  if (program.has_finished || (program.last_exit && program.last_exit->code == 0)) return true;
  if (!program.running_since) return false;
  return world_.now() >= stable_from(node) || (is_out_of_time() && errors_of(node) <= 1);
}

bool Recovery::is_complete() const {
  const auto is_finishing = [this](const RunProcesses::Client& client) {
    return client.ends_by_itself && world_.running(client.run);
  };
  return awaited_.empty() && !checks_.requests().is_waiting() &&
         std::ranges::none_of(processes_.clients, is_finishing) &&
         std::ranges::all_of(processes_.nodes,
                             [this](const auto& node) { return is_up(node.run); });
}

unsigned Recovery::errors_of(ProcessId process) const {
  const auto found = errors_.find(process);
  return found == errors_.end() ? 0 : found->second;
}

// `ready` often says the same for each cause, such as that its connection is refused. The line of a
// node that has long had nothing new to say tells them apart, in groups and for `known`.
std::string Recovery::describe_node_of(ProcessId ready) const {
  const auto node = std::ranges::find(processes_.nodes, ready, &RunProcesses::Node::ready);
  if (node == processes_.nodes.end()) return {};
  const ProgramState& program = states_.of(node->run);
  if (program.last_line.empty() || world_.now() - program.last_line_since < timeout_ / 2) return {};
  return fmt::format("{} last printed `{}`; `ready`: ", world_.process_name(node->run),
                     sim::cut_line(program.last_line, 300));
}

std::string Recovery::describe(ProcessId process) const {
  const ProgramState& program = states_.of(process);
  if (restarting_.contains(process))
    return "it is still stopping; make its `stop_timeout` shorter than `recovery_timeout`";
  if (program.starts == 0) return "it has not started, because clients are still running";
  std::string text =
      program.has_failed() ? "its last exit code was " + program.describe_exit() : "";
  if (program.running_since && errors_of(process) == 0) {
    text += fmt::format("{}it started at {} s and has not exited", text.empty() ? "" : "; ",
                        format_seconds(program.running_since->time_since_epoch()));
  }
  return text;
}

}  // namespace piccolo::programs
