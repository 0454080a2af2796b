#include "world_exits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "run/run_facts.hpp"

namespace piccolo::programs {

WorldExits::WorldExits(sim::Simulation& simulation, const RunProcesses& processes,
                       const ProgramStates& states, std::set<ProcessId> strict,
                       std::function<void(ProcessId)> warned)
    : simulation_(simulation),
      world_(simulation.world()),
      processes_(processes),
      states_(states),
      strict_(std::move(strict)),
      warned_(std::move(warned)) {
  world_.add_observer(*this);
  for (const RunProcesses::Node& node : processes_.nodes)
    simulation_.facts().judged_exits.insert(node.run);
}

void WorldExits::process_asked_to_stop(ProcessId process) {
  interrupted_.insert(world_.process_host(process));
}

void WorldExits::process_ended(ProcessId process, bool killed) {
  if (killed) interrupted_.insert(world_.process_host(process));
}

void WorldExits::count(std::string_view counter, std::uint64_t& exits) {
  if (exits++ == 0) simulation_.counter(std::string(counter), [&exits] { return exits; });
}

void WorldExits::program_exited(ProcessId process, int code) {
  const auto node = std::ranges::find(processes_.nodes, process, &RunProcesses::Node::run);
  if (node == processes_.nodes.end() || world_.failure()) return;
  const ProgramState& program = states_.of(process);
  if (program.is_stopping || waits_for_others(*node)) return;
  const HostId host = world_.process_host(process);
  if (excuses_.excuses_exit(host) || has_unplanned_fault(host))
    return count(piccolo::detail::excused_exits_counter, excused_);
  const std::string& name = world_.process_name(process);
  if (strict_.contains(process)) {
    count(piccolo::detail::forbidden_exit_counter, forbidden_);
    const std::string invariant = name + " keeps running";
    simulation_.facts().subjects[invariant] = process;
    return simulation_.violated(
        invariant, fmt::format("its last exit code was {}, {}", program.describe_exit(),
                               excuses_.why_not_excused()));
  }
  warned_(process);
  if (!listed_.emplace(process, code).second) return;
  simulation_.facts().warn(
      {.text = fmt::format("{} exited with {}, and no fault explains that; `.must_keep_running = "
                           "true` makes this a failure",
                           name, program.describe_exit()),
       .seed = world_.seed(),
       .pattern =
           fmt::format("{}with {} of {}", piccolo::detail::unexplained_exit_pattern, code, name)});
}

// Services often exit at their start, until their database is up.
bool WorldExits::waits_for_others(const RunProcesses::Node& node) const {
  const ProgramTraffic::Start& traffic = traffic_.of(node.run).start;
  const bool is_up = !simulation_.is_setting_up() && (node.ready || traffic.has_served);
  return traffic.has_failed_to_connect && !is_up;
}

// The code of a world can stop programs and inject faults itself, and the hosts outside a healthy
// subset stay faulty. Nothing records whom such a fault concerns, so it explains any exit.
bool WorldExits::has_unplanned_fault(HostId host) const {
  const auto was_interrupted = [this](HostId each) { return interrupted_.contains(each); };
  if (std::ranges::any_of(connections_.dependencies_of(host), was_interrupted)) return true;
  const auto is_faulty = [this](const RunProcesses::Node& each) {
    return !simulation_.is_healthy(world_.process_host(each.run));
  };
  if (std::ranges::any_of(processes_.nodes, is_faulty)) return true;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const bool is_harmless = kind == FaultKind::preempt || kind == FaultKind::action;
    if (!is_harmless && simulation_.facts().has_unplanned(kind)) return true;
  }
  return false;
}

}  // namespace piccolo::programs
