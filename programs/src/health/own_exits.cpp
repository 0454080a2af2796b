#include "own_exits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "output/failed_cases.hpp"
#include "piccolo/config/printable.hpp"
#include "run/error_lines.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {

OwnExits::OwnExits(sim::Simulation& simulation, const HealthFacts& facts, Checks& checks)
    : simulation_(simulation), world_(simulation.world()), facts_(facts), checks_(checks) {
  for (const RunProcesses::Node& node : facts.processes.nodes)
    watched_[node.run] = {node.section, true};
  for (const RunProcesses::Node& workload : facts.processes.companions) {
    if (!workload.section->job) watched_[workload.run] = {workload.section};
  }
  for (const RunProcesses::Client& client : facts.processes.clients) {
    if (client.keys != nullptr) watched_[client.run] = {client.keys};
  }
  world_.add_observer(*this);
}

void OwnExits::set_stopping(ProcessId process, bool is_stopping) {
  if (const auto found = watched_.find(process); found != watched_.end())
    found->second.is_stopping = is_stopping;
}

// These faults ask a program to stop, too, but no event says so.
bool OwnExits::is_being_replaced(ProcessId process) const {
  const HostId host = world_.process_host(process);
  return std::ranges::any_of(simulation_.facts().faults, [&](const BegunFault& each) {
    const bool hits_it = each.kind == FaultKind::upgrade
                             ? each.process == process
                             : each.kind == FaultKind::recreate && each.hosts.front() == host;
    return hits_it && each.until >= world_.now();
  });
}

void OwnExits::program_exited(ProcessId process, int code) {
  const auto found = watched_.find(process);
  if (found == watched_.end() || found->second.is_stopping || world_.failure()) return;
  if (is_being_replaced(process)) return;
  const auto& [section, is_node, is_stopping] = found->second;
  if (!section->may_exit && (is_node || code != 0)) return fail(process);
  if (code == 0)
    checks_.requests().report_abandoned(process, section->name, !section->may_exit,
                                        !section->must_succeed);
  // A server that ends with 0 has often died behind a pipe, which hides its exit code.
  const bool is_error = code != 0 || (is_node && facts_.traffic.of(process).start.is_listening);
  // During the setup, services exit until what they need is up.
  if (is_error && !section->must_succeed && !simulation_.is_setting_up())
    list(process, section->name);
}

void OwnExits::fail(ProcessId process) {
  const std::string invariant = world_.process_name(process) + " keeps running";
  simulation_.facts().subjects[invariant] = process;
  simulation_.violated(invariant, fmt::format("its last exit code was {}, and it has `may_exit = "
                                              "false`",
                                              facts_.states.of(process).describe_exit()));
}

void OwnExits::list(ProcessId process, const std::string& section) {
  constexpr std::size_t per_section_max = 20;
  const ProgramState& program = facts_.states.of(process);
  if (!program.last_exit) return;
  const ProgramState::Exit& exit = *program.last_exit;
  // A check line, such as `@begin`, says nothing about the error, and differs each time.
  const bool has_no_message = exit.error.empty() && exit.last_line.starts_with('@');
  const std::string text = has_no_message ? fmt::format("{}, without an error message", exit.code)
                                          : program.describe_exit();
  std::string words = one_line(
      fmt::format("{} {} {}", section, exit.code, message_pattern(sim::without_secrets(text))));
  std::set<std::string>& listed = listed_[section];
  if (listed.size() == per_section_max || !listed.insert(words).second) return;
  sim::add_error_lines(simulation_.facts().exits,
                       {{std::move(words), 1, world_.seed(),
                         fmt::format("{} exited with {}", world_.process_name(process), text)}});
}

}  // namespace piccolo::programs
