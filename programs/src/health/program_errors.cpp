#include "program_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <utility>

#include "piccolo/sim/run_result.hpp"

namespace piccolo::programs {

using namespace std::chrono_literals;

// The other kinds can matter before any packet or call has met them, as a crash does.
bool has_fault_had_effect(const World& world) {
  using enum FaultKind;
  constexpr std::array act_when_observed{
      refuse,  delay,      hup,      partition, loss,       duplicate,    hold,       throttle,
      swizzle, port_taken, short_io, names,     disk_error, ignored_sync, read_error, filter};
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (kind == preempt) continue;  // a correct program survives it, as on any busy machine
    const FaultCount& count = world.fault_counts()[kind];
    if (count.observed > 0 ||
        (count.injected > 0 && std::ranges::count(act_when_observed, kind) == 0))
      return true;
  }
  return false;
}

ProgramErrors::ProgramErrors(sim::Simulation& simulation, const RunProcesses& processes,
                             const ProgramStates& states, const Traffic& traffic)
    : simulation_(simulation),
      world_(simulation.world()),
      processes_(processes),
      states_(states),
      traffic_(traffic),
      outputs_(processes.nodes.size()) {
  world_.add_observer(*this);
  simulation_.at_end("errors without a fault", [this] {
    for (const Failure& each : deferred_)
      simulation_.violated_since(each.at, each.invariant, each.detail);
    return std::string();
  });
}

void ProgramErrors::program_started(ProcessId process) {
  stopping_.erase(process);
  if (process < outputs_.size()) outputs_[process] = {};
}

void ProgramErrors::program_printed(ProcessId process, std::string_view line) {
  if (process >= outputs_.size() || stopping_.contains(process)) return;
  NodeOutput& output = outputs_[process];
  std::optional<Panic> panic = output.scanner.scan(line);
  if (!panic) return;
  if (!panic->needs_exit) report_panic(processes_.nodes[process], panic->message);
  output.panic = std::move(panic->message);
  output.panic_at = world_.now();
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
  const bool may_have_panicked = output.piped.erase(process) > 0 || process == output.panic_printer;
  if (may_have_panicked && code != 0 && code != reader_has_ended) output.error_at = world_.now();
}

void ProgramErrors::program_exited(ProcessId process, int code) {
  if (stopping_.contains(process)) return;
  if (process < processes_.nodes.size()) return node_exited(processes_.nodes[process], code);
  if (code == 0) succeeded_.insert(process);
  const auto client = std::ranges::find(processes_.clients, process, &RunProcesses::Client::run);
  if (client == processes_.clients.end() || !client->must_succeed || has_fault_had_effect(world_))
    return;
  if (!simulation_.healed())
    simulation_.evaluated(world_.process_name(process) + " succeeds", 1, 0);
  if (code == 0) return;
  if (!client->has_own_host || !expects_published_port(process)) return client_failed(process);
  simulation_.reject(fmt::format(
      "{} failed, and has only tried to reach localhost; a client has a host of its own, "
      "so use the name of the service and the port that it listens on",
      states_.of(process).describe_command()));
}

// A node whose server dies can still exit with 0, as `server | tee log` does. So does a job that
// has logged an error and handled it.
void ProgramErrors::node_exited(const RunProcesses::Node& node, int code) {
  const NodeOutput& output = outputs_[node.run];
  const ProgramTraffic::Start& traffic = traffic_.of(node.run).start;
  const ProgramState& program = states_.of(node.run);
  const Duration recently = code == 0 ? 100ms : 2s;
  const bool hides_error = output.error_at && output.panic_at - *output.error_at <= recently;
  const bool may_have_died = code != 0 || traffic.is_listening || hides_error;
  const bool has_panicked =
      may_have_died && !output.panic.empty() && world_.now() - output.panic_at <= recently;
  if (has_fault_had_effect(world_)) {
    if (has_panicked) report_panic(node, output.panic);
    return;
  }
  if (code == 0 && !has_panicked) return node_ended(node);
  if (simulation_.is_setting_up() && traffic.has_failed_to_connect) return;
  const bool was_ready = node.ready ? succeeded_.contains(*node.ready) : traffic.has_served;
  if (!was_ready && (node.ready || !has_started_up(node.run, has_panicked))) return;
  fail(world_.process_name(node.run) + " keeps running",
       has_panicked ? fmt::format("{}, after `{}`", code, output.panic) : program.describe_exit(),
       was_ready);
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

// For a node without `ready`. Services often exit at their start until the database is up.
bool ProgramErrors::has_started_up(ProcessId node, bool has_panicked) const {
  const ProgramTraffic::Start& traffic = traffic_.of(node).start;
  const auto& exit = states_.of(node).last_exit;
  if (!exit || traffic.has_failed_to_connect) return false;
  if (!traffic.peers.empty()) return exit->uptime >= 5s;
  return traffic.is_listening || exit->uptime >= (has_panicked ? 100ms : 1s);
}

// With Docker, a test on the machine reaches its services through their `ports`.
bool ProgramErrors::expects_published_port(ProcessId client) const {
  const ProgramTraffic& traffic = traffic_.of(client);
  return processes_.has_images() && !traffic.has_reached_peer &&
         traffic.start.has_failed_to_connect &&
         std::ranges::all_of(traffic.start.peers, &Address::is_loopback);
}

void ProgramErrors::client_failed(ProcessId client) {
  const std::string& name = world_.process_name(client);
  if (has_timed_out_on_slow_link(client)) return;
  if (const auto node = starting_node_used_by(client)) {
    if (traffic_.of(client).start.has_failed_to_connect) return;
    return simulation_.warn_with_seed(
        fmt::format("{} failed without a fault, perhaps because {} was still starting; with a "
                    "`ready` command, such an error fails the seed",
                    name, world_.process_name(*node)));
  }
  const bool are_all_ready = std::ranges::all_of(
      processes_.nodes, [](const auto& node) { return node.ready.has_value(); });
  const char* const rerun =
      succeeded_.contains(client) ? ", when it ran again after a success" : "";
  fail(name + " succeeds", states_.of(client).describe_exit() + rerun,
       are_all_ready || succeeded_.contains(client));
}

// Without `ready`, only the first success of a client shows that its servers are up.
std::optional<ProcessId> ProgramErrors::starting_node_used_by(ProcessId client) const {
  if (succeeded_.contains(client)) return std::nullopt;
  for (const RunProcesses::Node& node : processes_.nodes) {
    if (!node.ready && traffic_.has_contacted(client, world_.process_host(node.run)))
      return node.run;
  }
  return std::nullopt;
}

// Many seeds have a slow or lossy network even without faults.
bool ProgramErrors::has_timed_out_on_slow_link(ProcessId client) const {
  const auto& since = traffic_.of(client).start.waiting_since;
  return since && world_.now() - *since > 1ms &&
         std::ranges::any_of(simulation_.links(), [](const LinkOptions& link) {
           return link.loss_ppm > 0 || link.latency.base + link.latency.spread > 5ms;
         });
}

void ProgramErrors::report_panic(const RunProcesses::Node& node, const std::string& message) {
  constexpr std::size_t listed_max = 10;
  const std::string& name = world_.process_name(node.run);
  if (!node.section->may_panic)
    return simulation_.violated("panic", fmt::format("{}: {}", name, message));
  const std::string text = fmt::format("{} panicked: `{}`", name, message);
  if (panics_.size() < listed_max && panics_.insert(sim::signature({"panic", text})).second)
    simulation_.warn_with_seed(text + "; `may_panic = false` makes this a failure");
}

// If nothing shows that the system is up, it may never work, which the recovery explains better.
// The failure then waits for the end of the run.
void ProgramErrors::fail(std::string invariant, const std::string& exit, bool is_system_up) {
  std::string detail =
      fmt::format("its last exit code was {}, before any fault had an effect", exit);
  if (is_system_up) return simulation_.violated(invariant, std::move(detail));
  if (std::ranges::count(deferred_, invariant, &Failure::invariant) == 0)
    deferred_.push_back({world_.now(), std::move(invariant), std::move(detail)});
}

}  // namespace piccolo::programs
