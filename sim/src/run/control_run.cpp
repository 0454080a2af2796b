#include "run/control_run.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "run/run_facts.hpp"

namespace piccolo::sim {

Scenario with_control(Scenario scenario, Scenario::Control control) {
  scenario.control = control;
  if (control == Scenario::Control::none) return scenario;
  scenario.repro.reset();
  if (control == Scenario::Control::data_loss) return scenario;
  scenario.listed.emplace();
  scenario.broken.clear();
  scenario.heal = Heal::all;
  return scenario;
}

// The nodes must work for a while before they die. Otherwise a condition that is content with old
// work, such as `shipped > 0`, would fail too.
ControlRun::ControlRun(Simulation& simulation, Scenario::Control control,
                       std::vector<ProcessId> nodes, Duration fault_phase)
    : simulation_(simulation), world_(simulation.world()), nodes_(std::move(nodes)) {
  if (control == Scenario::Control::data_loss) disks_.emplace(world_, nodes_);
  world_.add_observer(*this);
  world_.at(TimePoint(disks_ ? fault_phase / 2 : fault_phase / 5), [this] { do_harm(); });
  simulation_.counter(std::string(effective_control_counter),
                      [this] { return is_effective_ ? 1U : 0U; });
}

void ControlRun::do_harm() {
  if (nodes_.empty() || simulation_.healed()) return;  // `passes` can end the fault phase early
  is_effective_ = true;
  simulation_.facts().excuse_all_from(world_.now());
  if (disks_) {
    simulation_.note("control: all nodes restart with the disks that they had after the setup");
    return disks_->restart_nodes();
  }
  simulation_.note("control: all nodes are killed, and stay down");
  for (const ProcessId node : nodes_) world_.terminate(node);
}

// A world can act as the supervisor of its nodes.
void ControlRun::process_started(ProcessId process) {
  if (!disks_ && std::ranges::count(nodes_, process) > 0) is_effective_ = false;
}

}  // namespace piccolo::sim
