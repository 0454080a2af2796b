#include "program_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::programs {

ProgramErrors::ProgramErrors(sim::Simulation& simulation, HealthFacts& facts, const Checks& checks)
    : simulation_(simulation),
      world_(simulation.world()),
      processes_(facts.processes),
      states_(facts.states),
      traffic_(facts.traffic),
      connections_(facts.connections),
      excuses_(facts.excuses),
      checks_(checks),
      outputs_(processes_.nodes.size()) {
  world_.add_observer(*this);
  simulation_.at_end("errors without a fault", [this] {
    for (const Failure& each : deferred_)
      simulation_.violated_since(each.at, each.invariant, each.detail);
    return std::string();
  });
}

void ProgramErrors::program_started(ProcessId process) {
  stopping_.erase(process);
  if (process >= outputs_.size()) return;
  outputs_[process] = {};
  outputs_[process].started_at = world_.now();
}

void ProgramErrors::program_printed(ProcessId process, std::string_view line) {
  if (process >= outputs_.size() || stopping_.contains(process)) return;
  NodeOutput& output = outputs_[process];
  std::optional<Panic> panic = output.scanner.scan(line);
  if (!panic) return;
  if (!panic->needs_exit) report_panic(processes_.nodes[process], panic->message, true);
  output.panic = std::move(panic->message);
  output.has_gone_on = false;
  output.is_fatal = output.has_piped_error;
  output.panic_printer = output.printer;
}

void ProgramErrors::writes_output(ProcessId node, int process, bool is_piped) {
  if (node >= outputs_.size()) return;
  NodeOutput& output = outputs_[node];
  if (is_piped) {
    output.piped.insert(process);
  } else {
    output.printer = process;
  }
}

// Scripts run many commands that may fail. Only one that has printed the panic counts, or one whose
// lines another process passes on.
void ProgramErrors::child_ended(ProcessId node, int process, int code) {
  constexpr int reader_has_ended = 128 + SIGPIPE;  // as in `yes | head`
  if (node >= outputs_.size()) return;
  NodeOutput& output = outputs_[node];
  const bool is_piped = output.piped.erase(process) > 0;
  if (process == output.printer) output.has_piped_error = false;
  if (code == 0 || code == reader_has_ended) return;
  output.has_piped_error |= is_piped;
  output.is_fatal |= !output.has_gone_on && (is_piped || process == output.panic_printer);
}

void ProgramErrors::goes_on(ProcessId node, int process) {
  if (node >= outputs_.size()) return;
  NodeOutput& output = outputs_[node];
  const bool passes_lines_on =
      process == output.printer && (output.has_piped_error || !output.piped.empty());
  if (passes_lines_on) return;
  output.has_gone_on = true;
  output.has_piped_error = false;
}

void ProgramErrors::serves(ProcessId process) {
  if (process >= outputs_.size()) return;
  outputs_[process].panic.clear();
  outputs_[process].has_piped_error = false;
}

void ProgramErrors::program_exited(ProcessId process, int code) {
  if (stopping_.contains(process)) return;
  if (process < processes_.nodes.size()) return node_exited(processes_.nodes[process], code);
  if (code != 0) return;
  succeeded_.insert(process);
  if (std::ranges::count(processes_.clients, process, &RunProcesses::Client::run) == 0) return;
  for (NodeOutput& each : outputs_) each.has_seen_client_pass = true;
}

// A node whose server dies can still exit with 0, as `server | tee log` does. So does a job that
// has logged an error and handled it.
void ProgramErrors::node_exited(const RunProcesses::Node& node, int code) {
  const NodeOutput& output = outputs_[node.run];
  const ProgramTraffic::Start& traffic = traffic_.of(node.run).start;
  const ProgramState& program = states_.of(node.run);
  // A supervisor may wait a while before it gives up.
  const bool ends_with_panic =
      !output.panic.empty() && (!output.has_gone_on || (code != 0 && output.is_fatal));
  const bool hides_error = node.ready && ends_with_panic && output.is_fatal;
  const bool may_have_died = code != 0 || traffic.is_listening || hides_error;
  const bool has_panicked = may_have_died && ends_with_panic;
  if (excuses_.excuses_exit(world_.process_host(node.run))) {
    if (has_panicked) report_panic(node, output.panic, false);
    if (!may_have_died) return;
    excuses_.node_went_down(node.run);
    if (excused_exits_++ == 0)
      simulation_.counter(std::string(excused_exits_counter), [this] { return excused_exits_; });
    return;
  }
  if (code == 0 && !has_panicked) return node_ended(node);
  node_died(node, has_panicked ? fmt::format("{}, after `{}`", code, output.panic)
                               : program.describe_exit());
}

// Services often exit at their start, until their database is up.
void ProgramErrors::node_died(const RunProcesses::Node& node, const std::string& exit) {
  const ProgramTraffic::Start& traffic = traffic_.of(node.run).start;
  const std::string& name = world_.process_name(node.run);
  const bool is_up = node.ready ? succeeded_.contains(*node.ready) : traffic.has_served;
  if (traffic.has_failed_to_connect && (!is_up || simulation_.is_setting_up()))
    return excuses_.node_went_down(node.run);
  const std::string invariant = name + " keeps running";
  std::string detail =
      fmt::format("its last exit code was {}, {}", exit, excuses_.why_not_excused());
  if (is_up) return simulation_.violated(invariant, std::move(detail));
  if (node.ready) return;
  if (!is_past_start_up(node)) {
    excuses_.node_went_down(node.run);
    return simulation_.expect_in_some_run(
        fmt::format("{} exited with an error without a fault, perhaps while it was still starting; "
                    "with a `ready` command, such an exit fails the seed",
                    name),
        [] { return false; });
  }
  // It may never work, which the recovery explains better.
  if (std::ranges::count(deferred_, invariant, &Failure::invariant) == 0)
    deferred_.push_back({world_.now(), invariant, std::move(detail)});
}

// For a node without `ready` that has served nobody: whether it has nothing to wait for, or was
// part of a working system.
bool ProgramErrors::is_past_start_up(const RunProcesses::Node& node) const {
  const auto has_reported = [this](const auto& each) { return checks_.has_reported(each.run); };
  const HostId host = world_.process_host(node.run);
  const auto is_beside = [&](const RunProcesses::Node& each) {
    return each.run != node.run && world_.process_host(each.run) == host;
  };
  const bool needs_nobody = !traffic_.of(node.run).has_tried && !connections_.is_joined(host) &&
                            std::ranges::none_of(processes_.nodes, is_beside);
  return needs_nobody || outputs_[node.run].has_seen_client_pass ||
         std::ranges::any_of(processes_.clients, has_reported);
}

// Beside a server, a node may be a job that runs again and again.
void ProgramErrors::node_ended(const RunProcesses::Node& node) {
  const std::string& name = world_.process_name(node.run);
  const bool is_server = traffic_.of(node.run).start.is_listening;
  if (!succeeded_.insert(node.run).second) return;
  if (is_server)
    return simulation_.warn_with_seed(name + " was listening, and exited with 0 without a fault");
  if (std::ranges::all_of(processes_.nodes,
                          [this](const auto& each) { return succeeded_.contains(each.run); })) {
    simulation_.expect_in_some_run(
        "all nodes exited with 0 without a fault; a pipe such as `| tee` hides a server's error",
        [] { return false; });
  }
}

void ProgramErrors::report_panic(const RunProcesses::Node& node, const std::string& message,
                                 bool is_survived) {
  constexpr std::size_t listed_max = 10;
  const std::string& name = world_.process_name(node.run);
  if (!node.section->may_panic)
    return simulation_.violated("panic", fmt::format("{}: {}", name, message));
  if (is_ordinary_panic(node, is_survived)) {
    if (!with_ordinary_panics_.insert(node.run).second) return;
    return simulation_.remark([name] {
      return name +
             " panicked when faults hit it or what it uses; `may_panic = false` makes this a "
             "failure";
    });
  }
  const std::string text = fmt::format("{} panicked: `{}`", name, message);
  if (panics_.size() < listed_max && panics_.insert(sim::signature({"panic", text})).second)
    simulation_.warn_with_seed(text + "; `may_panic = false` makes this a failure");
}

// Servers log the errors of single requests in this form, and many programs end in this way if
// their port is taken or their database is down.
bool ProgramErrors::is_ordinary_panic(const RunProcesses::Node& node, bool is_survived) const {
  const HostId host = world_.process_host(node.run);
  if (std::ranges::all_of(excuses_.so_far(host), &BegunFault::is_of_all_links)) return false;
  return is_survived || excuses_.is_held_up(host, world_.now()) ||
         excuses_.has_missed_reply(outputs_[node.run].started_at);
}

}  // namespace piccolo::programs
