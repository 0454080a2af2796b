#pragma once

// What a run of existing programs exchanges with the code that judges them.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "faults/suite_pass.hpp"
#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/sim/fault.hpp"
#include "piccolo/sim/run_result.hpp"
#include "run/lasting_outage.hpp"

namespace piccolo::detail {

inline constexpr Duration default_recovery_timeout = std::chrono::minutes(1);

// The counter for the exits of nodes that a fault has excused.
inline constexpr std::string_view excused_exits_counter = "exits of nodes after faults";
// In a C++ world, this counter is 1 if the exit of a node has failed the run.
inline constexpr std::string_view forbidden_exit_counter = "forbidden exits of nodes";
// The beginning of `RunWarning::pattern` for an exit that nothing explains.
inline constexpr std::string_view unexplained_exit_pattern = "unexplained exit ";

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

  // The line for people, which also names the connection that a hang-up has ended.
  std::string shown() const { return watched ? with_remark(line, watched->remark) : line; }
};

struct RunFacts {
  // Why something has not happened in time.
  struct Timeout {
    std::vector<Failure::Section> sections;
    std::optional<TimePoint> cause_at;
    std::uint64_t blamed = 0;  // as in `Failure`
  };

  // What the report shows for a failed test case, in place of the last faults and lines of the run.
  struct CaseEvidence {
    TimePoint from;
    TimePoint until;
    bool has_name = false;  // otherwise it is a whole attempt, whose last lines are its own
    Failure::Section output = {};
    Failure::Section requests = {};  // with the faults that have hit them
    std::string doubt = {};          // about which requests belong to the case
    std::uint64_t blamed = 0;        // as in `Failure`
  };

  // ---- set by the run ----

  std::vector<BegunFault> faults;  // in the order of their beginning
  // Whether more faults of this kind were injected than the plan has begun.
  std::function<bool(FaultKind)> has_unplanned;
  // Asks all clients to stop, unless a condition other than those of the nodes' recovery is still
  // awaited. Not for observers.
  std::function<void()> release_clients;
  // Ends all faults, and begins none for so long. Not for observers.
  std::function<void(Duration)> pause_faults;
  // As `Simulation::require_in_some_run`, for a requirement with a kind.
  std::function<void(sim::Requirement, std::function<bool()> is_met)> require;
  std::function<void(sim::RunWarning)> warn;
  // As `Simulation::eventually`, for a check of Piccolo that the world has not declared. Its name
  // gets a suffix if the world has a check of that name. Returns the name.
  std::function<std::string(std::string name, Duration within, std::function<bool()> comes_true,
                            std::function<std::string()> state)>
      await;
  // `Scenario::recovery_timeout`, or its default. A world that asks for the whole scenario is taken
  // to depend on the planned faults, so its runs cannot share checkpoints.
  Duration recovery_timeout{0};
  // Whether `Simulation::violated` would let the run go on. If so, the failure counts as known.
  std::function<bool(std::string_view invariant, const std::string& detail)> is_known;
  // For `Scenario::passes`: ends the fault phase after the current event.
  std::function<void()> end_fault_phase;
  // If not 0, the fault phase of this paced seed ends after so many passes that were not cut short.
  std::uint32_t whole_passes = 0;
  std::optional<std::uint64_t> sweep;  // as in `SeedChoices`; a branch point can change it
  // Call it for a write, before `Activity` sees that. The fault has the hosts of its line, the
  // writer first, and a moment with the name of the step. Returns false if the faults have ended,
  // or if the user's choice of faults rules this one out.
  std::function<bool(Fault, const StreamEnd&)> inject_at_write;
  // See `Activity::steps_on_link`.
  std::function<std::uint64_t(Role, HostId from, HostId to)> steps_on_link;
  std::function<std::string(const Fault&)> line_of;
  bool only_counts_cases = false;       // a failed test case goes into `cases`, and the run goes on
  LastingOutage* outage = nullptr;      // null if nobody would act on a suspicion
  std::vector<ServedRequest> requests;  // since the setup, if `lists_requests`
  std::set<HostId> lost_hosts;          // they stay down, as `may_lose` allows

  // For a control run, which harms the programs without a fault of the plan.
  void excuse_all_from(TimePoint time) {
    faults.push_back({FaultKind::crash, "the control", time, TimePoint::max(), {}});
  }

  // ---- set by the world during the run ----

  // The process that each invariant is about. For others, it is the one that runs when they fail.
  std::map<std::string, ProcessId, std::less<>> subjects;
  // For each program whose last exit was an error: its first exit with the same error.
  std::map<ProcessId, TimePoint> same_error_since;
  // The invariants that fail because two reported values conflict. `Failure::cause_at` is then the
  // time of the first value, and this is the time of the second.
  std::map<std::string, TimePoint, std::less<>> second_values;
  // Those of the clients that have declared their outages.
  std::set<HostId> hosts_of_tests;
  bool lists_requests = false;
  // The world warns about the exits of these programs itself.
  std::set<ProcessId> judged_exits;
  // As in `RunTotals`:
  std::vector<sim::RunTotals::ErrorLine> excused;
  std::vector<sim::RunTotals::ErrorLine> exits;
  std::vector<sim::RunTotals::Case> cases;
  Failure::Suite suite;
  RunMarks marks;                           // only if the run is logged
  std::optional<CaseEvidence> failed_case;  // if such a case has failed the run

  // ---- set by the world, and called after the run ----

  // Whether the clients have shown in some other way than by a connection that they work. If this
  // is set, a campaign in which no client does either is not tested; otherwise it only warns.
  std::function<bool()> have_clients_worked;
  std::function<std::vector<sim::RunTotals::Attempts>()> attempts;
  std::function<Timeout()> explain_timeout;
  std::function<std::vector<RunMarks::Loss>()> destroyed_messages;
  std::function<std::vector<Failure::Requests>()> requests_of_failure;
  std::function<std::vector<sim::RunTotals::Sweep>()> sweeps;
};

}  // namespace piccolo::detail
