#include "node_recovery.hpp"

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
NodeRecovery::NodeRecovery(sim::Simulation& simulation,
                           const std::vector<RunProcesses::Node>& nodes, ProgramStates& states,
                           Duration timeout, Rest rest)
    : simulation_(simulation),
      world_(simulation.world()),
      nodes_(nodes),
      states_(states),
      timeout_(timeout),
      rest_(std::move(rest)) {
  world_.add_observer(*this);
  for (const RunProcesses::Node& node : nodes_) {
    duties_[node.run] = Duty::must_stay_up;
    require(
        node, "keeps running", [this, &node] { return has_stayed_up(node.run); },
        [this, &node] { return describe(node.run); });
  }
  for (const RunProcesses::Node& node : nodes_) {
    if (!node.ready) continue;
    awaited_.insert(*node.ready);
    require(
        node, "becomes ready", [this, ready = *node.ready] { return !awaited_.contains(ready); },
        [this, &node] { return describe_ready(node); });
  }
}

void NodeRecovery::require(const RunProcesses::Node& node, const std::string& what,
                           sim::Condition comes_true, sim::State state) {
  const std::string name =
      simulation_.facts().await(fmt::format("{} {}", world_.process_name(node.run), what), timeout_,
                                std::move(comes_true), std::move(state));
  simulation_.facts().subjects[name] = node.run;
  simulation_.precondition(name);
}

void NodeRecovery::lower_duty(ProcessId node, Duty duty) {
  duties_.at(node) = std::max(duties_.at(node), duty);
  if (duty != Duty::none) return;
  restarting_.erase(node);
  if (const auto& ready = std::ranges::find(nodes_, node, &RunProcesses::Node::run)->ready)
    awaited_.erase(*ready);
}

void NodeRecovery::begin() {
  deadline_ = world_.now() + timeout_;
  world_.at(*deadline_, rest_.timed_out ? rest_.timed_out : [] {});
  states_.begin_recovery();
  for (const RunProcesses::Node& node : nodes_) {
    if (!simulation_.is_healthy(world_.process_host(node.run))) lower_duty(node.run, Duty::none);
    if (duties_.at(node.run) == Duty::none) continue;
    const ProgramState& program = states_.of(node.run);
    if (program.is_held) world_.restart(node.run);
    if (program.running_since) check_again_at(stable_from(node.run));
    if (program.is_stopping) restarting_.insert(node.run);
    if (!program.is_stopping) ask_if_ready(node);
  }
}

void NodeRecovery::program_started(ProcessId process) {
  if (deadline_ && duties_.contains(process)) check_again_at(stable_from(process));
  if (!restarting_.contains(process)) return;
  world_.at(world_.now(), [this, process] {
    if (restarting_.erase(process) > 0)
      ask_if_ready(*std::ranges::find(nodes_, process, &RunProcesses::Node::run));
    advance();
  });
}

void NodeRecovery::program_exited(ProcessId process, int code) {
  if (deadline_ && code == 0 && awaited_.erase(process) > 0)
    world_.at(world_.now(), [this] { advance(); });
}

void NodeRecovery::advance() const {
  if (rest_.advance) rest_.advance();
}

// A condition that is met stays met. So this one waits for all other programs: the node must be
// running when the recovery ends.
bool NodeRecovery::has_stayed_up(ProcessId node) {
  if (!is_out_of_time()) return is_complete();
  if (is_up(node)) return true;
  if (duties_.at(node) == Duty::must_stay_up) return false;
  const std::string& name = world_.process_name(node);
  simulation_.facts().warn(
      {.text = fmt::format("{} did not stay up after the faults had ended: {}; "
                           "`.must_keep_running = true` makes this a failure",
                           name, describe(node)),
       .seed = world_.seed(),
       .pattern = "recovery of " + name});
  return true;
}

void NodeRecovery::ask_again(ProcessId node) {
  const auto found = std::ranges::find(nodes_, node, &RunProcesses::Node::run);
  if (found != nodes_.end() && found->ready && awaited_.contains(*found->ready) &&
      !world_.running(*found->ready))
    ask_if_ready(*found);
}

void NodeRecovery::ask_if_ready(const RunProcesses::Node& node) {
  if (!node.ready) return;
  world_.start(*node.ready);
  limit_attempt(*node.ready, timeout_ / 6);
}

// A server that is still recovering may never answer a request, although it would answer the next.
void NodeRecovery::limit_attempt(ProcessId ready, Duration limit) {
  const TimePoint since = states_.of(ready).running_since.value_or(world_.now());
  if (!deadline_ || since + limit >= *deadline_) return;
  world_.at(since + limit, [this, ready, limit] {
    if (!awaited_.contains(ready)) return;
    const auto& running_since = states_.of(ready).running_since;
    const bool hangs = running_since && world_.now() - *running_since >= limit;
    if (hangs) world_.restart(ready);
    limit_attempt(ready, hangs ? 2 * limit : limit);
  });
}

// Conditions are checked after each action, even if no program runs.
void NodeRecovery::check_again_at(TimePoint when) {
  if (when > world_.now()) world_.at(when, [] {});
}

// A node that fails again and again is running most of the time, too. So after a restart, it must
// outlive the start that failed.
TimePoint NodeRecovery::stable_from(ProcessId node) const {
  const ProgramState& program = states_.of(node);
  const TimePoint since = program.running_since.value_or(TimePoint());
  if (program.starts == 1) return since;
  const Duration failed_after = program.last_exit ? program.last_exit->uptime : Duration(0);
  return since + std::min(failed_after + uptime_min, timeout_ / 2);
}

bool NodeRecovery::is_out_of_time() const { return deadline_ && world_.now() >= *deadline_; }

bool NodeRecovery::is_up(ProcessId node) const {
  if (duties_.at(node) > Duty::should_stay_up) return true;
  const ProgramState& program = states_.of(node);
  if (restarting_.contains(node)) return false;
  if (program.has_finished || (program.last_exit && program.last_exit->code == 0)) return true;
  if (!program.running_since) return false;
  return world_.now() >= stable_from(node) || (is_out_of_time() && program.errors_in_recovery <= 1);
}

bool NodeRecovery::is_complete() const {
  return awaited_.empty() && (!rest_.is_complete || rest_.is_complete()) &&
         std::ranges::all_of(nodes_, [this](const auto& node) { return is_up(node.run); });
}

std::string NodeRecovery::describe(ProcessId node) const {
  if (restarting_.contains(node))
    return "it is still stopping; make its `stop_timeout` shorter than `recovery_timeout`";
  return states_.of(node).describe_recovery();
}

// `ready` often says the same for each cause, such as that its connection is refused. The line of a
// node that has long had nothing new to say tells them apart, in groups and for `known`.
std::string NodeRecovery::describe_ready(const RunProcesses::Node& node) const {
  std::string text = states_.of(node.ready.value_or(node.run)).describe_recovery();
  const ProgramState& program = states_.of(node.run);
  if (program.last_line.empty() || world_.now() - program.last_line_since < timeout_ / 2)
    return text;
  return fmt::format("{} last printed `{}`; `ready`: {}", world_.process_name(node.run),
                     sim::cut_line(program.last_line, 300), text);
}

}  // namespace piccolo::programs
