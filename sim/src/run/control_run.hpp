#pragma once

// A control run tests the test: it harms the nodes in a way that sound checks must notice. This
// file does that harm within one run. search/controls.hpp decides which runs a campaign needs.

#include <array>
#include <optional>
#include <string_view>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/simulation.hpp"
#include "run/disk_snapshot.hpp"

namespace piccolo::sim {

// The values of `--control`, in the order of `Scenario::Control`.
inline constexpr std::array<std::string_view, 4> control_names{"none", "data-loss", "nodes-down",
                                                               "no-faults"};
// This counter of a run is 1 if the control did its harm. Otherwise a pass says nothing.
inline constexpr std::string_view effective_control_counter = "controls that took effect";

// The scenario of a control run. A data loss comes on top of the seed's own faults, because a calm
// run may have nothing to lose. The other controls have no faults.
Scenario with_control(Scenario scenario, Scenario::Control control);

// Create it with `Simulation::keep` when the setup has ended, before the clients start.
class ControlRun final : public Observer {
 public:
  ControlRun(Simulation& simulation, Scenario::Control control, std::vector<ProcessId> nodes,
             Duration fault_phase);

 private:
  void process_started(ProcessId process) override;

  void do_harm();

  Simulation& simulation_;
  World& world_;
  const std::vector<ProcessId> nodes_;
  std::optional<DiskSnapshot> disks_;  // only for a data loss
  bool is_effective_ = false;
};

}  // namespace piccolo::sim
