#include "start_up.hpp"

#include <fmt/format.h>

#include "piccolo/net_sim/program_events.hpp"

namespace piccolo::programs {

using namespace std::chrono_literals;

bool StartUp::is_awaited(const RunProcesses::Node& node) {
  return node.section->container.image && !node.ready;
}

StartUp::StartUp(sim::Simulation& simulation, const RunProcesses& processes,
                 const ProgramStates& states)
    : simulation_(simulation), states_(states) {
  for (const RunProcesses::Node& node : processes.nodes) {
    if (is_awaited(node)) awaited_[node.run] = {};
  }
  simulation_.world().add_observer(*this);
}

Program StartUp::wait(Duration limit) {
  return [this, limit](Env& env) { return poll(env, limit); };
}

Task<void> StartUp::poll(Env& env, Duration limit) {
  constexpr Duration step = 100ms;
  constexpr Duration enough = 3s;
  program_events::started(env);
  bool are_all_up = false;
  for (Duration waited{0}; !are_all_up && waited < limit; waited += step) {
    const Result<void> slept = co_await env.clock.sleep_for(step);
    if (!slept) co_return;
    are_all_up = true;
    for (auto& [process, node] : awaited_) {
      const ProgramState& program = states_.of(process);
      if (program.running_since) node.uptime += step;
      const bool has_succeeded = program.last_exit && !program.has_failed();
      are_all_up &= node.is_listening || node.uptime >= enough || has_succeeded;
    }
  }
  program_events::exited(env, 0);
}

StartUp::Awaited* StartUp::find(ProcessId process) {
  const auto found = awaited_.find(process);
  return found == awaited_.end() || !simulation_.is_setting_up() ? nullptr : &found->second;
}

void StartUp::program_started(ProcessId process) {
  if (Awaited* const node = find(process)) node->uptime = {};
}

void StartUp::program_exited(ProcessId process, int code) {
  constexpr unsigned failures_max = 5;
  Awaited* const node = find(process);
  if (node == nullptr || code == 0) return;
  node->is_listening = false;
  node->uptime = {};
  if (node->needs_others || ++node->failures < failures_max) return;
  const ProgramState& program = states_.of(process);
  simulation_.reject(fmt::format(
      "{} keeps failing on {} during setup, with exit code {}; fix the command or its variables",
      program.describe_command(), simulation_.world().process_name(process),
      program.describe_exit()));
}

void StartUp::listening(ProcessId process, const Endpoint& local) {
  if (Awaited* const node = find(process)) node->is_listening |= !local.address.is_loopback();
}

void StartUp::connecting(ProcessId process, const Endpoint& remote) {
  if (Awaited* const node = find(process)) node->needs_others |= !remote.address.is_loopback();
}

}  // namespace piccolo::programs
