#include "control_kinds.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "data_loss.hpp"
#include "run/run_facts.hpp"
#include "unseen_values.hpp"

namespace piccolo::programs {
namespace {

// Calls a function at each start of a client, before any code of it runs.
class ClientStarts final : public Observer {
 public:
  ClientStarts(World& world, const RunProcesses& processes, std::function<void(ProcessId)> started)
      : processes_(processes), started_(std::move(started)) {
    world.add_observer(*this);
  }

 private:
  void process_started(ProcessId process) override {
    if (std::ranges::count(processes_.clients, process, &RunProcesses::Client::run) > 0)
      started_(process);
  }

  const RunProcesses& processes_;
  std::function<void(ProcessId)> started_;
};

void add_no_workload(sim::Simulation& simulation, const RunProcesses& processes) {
  World& world = simulation.world();
  simulation.keep<ClientStarts>(world, processes, [&world](ProcessId client) {
    world.inject(Pause{client}).detach();
    world.at(world.now(), [&world, client] { world.terminate(client); });
  });
}

void add_outage_of_all(sim::Simulation& simulation, const RunProcesses& processes) {
  World& world = simulation.world();
  simulation.facts().excuse_all_from(TimePoint());
  auto& refusals = simulation.keep<std::vector<InjectedFault>>();
  simulation.keep<ClientStarts>(world, processes, [&simulation, &world, &refusals](ProcessId) {
    if (!refusals.empty() || simulation.healed()) return;
    for (HostId host = 0; host < world.host_count(); ++host)
      refusals.push_back(world.inject(Refuse{host}));
  });
  simulation.at_heal([&refusals] { refusals.clear(); });
}

}  // namespace

void add_control(ControlKind kind, sim::Simulation& simulation, const RunProcesses& processes,
                 const Checks& checks, Recovery& recovery) {
  switch (kind) {
    case ControlKind::data_loss:
      return recovery.before_final(
          [&loss = simulation.keep<DataLoss>(simulation, processes, checks)] { loss.destroy(); });
    case ControlKind::workload:
      simulation.keep<UnseenValues>(simulation, processes, checks.sights());
      return;
    case ControlKind::no_workload:
      return add_no_workload(simulation, processes);
    case ControlKind::outage:
      return add_outage_of_all(simulation, processes);
  }
}

}  // namespace piccolo::programs
