#pragma once

// What a run of existing programs exchanges with the code that judges them.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/sim/run_result.hpp"

namespace piccolo::detail {

struct BegunFault {
  FaultKind kind = FaultKind::refuse;
  std::string line;  // without its time
  TimePoint from;
  TimePoint until;
  std::vector<HostId> hosts;                              // that it names; none if it can hit any
  bool is_of_link = false;                                // only between its two `hosts`
  bool is_of_all_links = false;                           // a slow or lossy network
  std::shared_ptr<const WatchedFault> watched = nullptr;  // null if it is no fault of the plan
  std::optional<ProcessId> process = {};                  // if it names one
};

struct RunFacts {
  // Why something has not happened in time.
  struct Timeout {
    std::vector<Failure::Section> sections;
    std::optional<TimePoint> cause_at;
  };

  // ---- set by the run ----

  std::vector<BegunFault> faults;  // in the order of their beginning
  // Ends all faults, and begins none for so long. Not for observers.
  std::function<void(Duration)> pause_faults;
  // As `Simulation::require_in_some_run`, for a requirement with a kind.
  std::function<void(sim::Requirement, std::function<bool()> is_met)> require;

  // For a control run, which harms the programs without a fault of the plan.
  void excuse_all_from(TimePoint time) {
    faults.push_back({FaultKind::crash, "the control", time, TimePoint::max(), {}});
  }

  // ---- set by the world during the run ----

  // The process that each invariant is about. For others, it is the one that runs when they fail.
  std::map<std::string, ProcessId, std::less<>> subjects;
  // Those of the clients that have declared their outages.
  std::set<HostId> hosts_of_tests;
  std::vector<sim::RunTotals::ErrorLine> excused;  // as in `RunTotals`

  // ---- set by the world, and called after the run ----

  std::function<std::vector<sim::RunTotals::Attempts>()> attempts;
  std::function<Timeout()> explain_timeout;
};

}  // namespace piccolo::detail
