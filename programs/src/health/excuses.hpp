#pragma once

// Which faults could have caused an error. A fault must have had an effect, on a host or link that
// the program depends on, and one of these must hold:
//   * it was active during the attempt;
//   * since its end, the command has not yet passed over each link that the attempt used;
//   * the attempt met a connection that the fault has broken or stalled, or a host that refuses
//     connections since;
//   * the attempt met an outage, and the fault hit a member of a cluster. Members react to each
//     other with timers of their own, such as for an election, so this can be at any later time;
//   * the attempt met an outage, and the fault killed a node in the middle of a request for which
//     it had called another one. It may have left a lock there.
// An action excuses nothing: a reload or a compaction should not disturb anyone.

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "connections.hpp"
#include "piccolo/sim/simulation.hpp"
#include "processes.hpp"
#include "run/run_facts.hpp"

namespace piccolo::programs {

using piccolo::detail::BegunFault;

class Excuses final : public Observer {
 public:
  // When the latest attempt of a command began that has passed: at all, and over each link.
  struct Proof {
    std::optional<TimePoint> any;
    std::map<HostPair, TimePoint> links;
  };
  using Faults = std::vector<BegunFault>;

  // The arguments must outlive this.
  Excuses(sim::Simulation& simulation, const RunProcesses& processes,
          const Connections& connections);

  void add_pass(HostId host, TimePoint began, Proof& proof);
  // For an attempt that fails now, the faults that meet the conditions of time. A program can
  // depend on a host that it has not talked to yet, so ask `concerns` again at the end of the run.
  Faults candidates(HostId host, TimePoint began, const Proof& proof, bool is_outage) const;
  bool concerns(const Faults& faults, HostId host) const;

  // Whether these candidates explain an error of a server. A slow network alone does not, unless a
  // node has missed a reply, nor does a lock that may have been left.
  bool explains_outage(HostId host, TimePoint began, const Proof& proof) const;

  // Whether a fault could have made a node exit now. Faults of the network and pauses no longer
  // count when a client has passed through that node since. Others can have changed its data.
  bool excuses_exit(HostId host) const;
  // Of the faults that have had an effect so far, those of the host or what it depends on.
  Faults so_far(HostId host) const;
  bool has_any_fault() const;
  // The end of the message about an exit that is not excused.
  std::string_view why_not_excused() const {
    return has_any_fault() ? "and no fault could have caused that"
                           : "before any fault had an effect";
  }
  // The faults on this link or its hosts since a time, without those of all links.
  Faults of_link(HostPair hosts, TimePoint since) const;
  // Whether a fault or a restart has been in progress there since that time, or data is still on
  // its way because of one.
  bool is_held_up(HostId host, TimePoint since, const BegunFault* ignored = nullptr) const;

  // Whether a node waits for a reply, or has lost a request or failed to connect since that time.
  bool has_missed_reply(TimePoint since) const;

  // The node has exited for a good reason. Until it starts again, that counts as a fault.
  void node_went_down(ProcessId node);

 private:
  void program_started(ProcessId process) override;

  Faults effective() const;

  std::vector<HostPair> links_since(HostId host, TimePoint began) const;
  Faults current(HostId host, TimePoint began, const Proof& proof, bool is_outage) const;
  bool is_unproven(const BegunFault& fault, const std::vector<HostPair>& links,
                   const Proof& proof) const;
  bool has_interrupted_work(const BegunFault& fault) const;
  bool is_met(const BegunFault& fault, TimePoint began, bool is_outage) const;
  bool has_hit_cluster(const BegunFault& fault) const;
  const sim::ProgramSection* section_on(HostId host) const;

  World& world_;
  const Faults& begun_;
  const RunProcesses& processes_;
  const Connections& connections_;
  std::map<HostId, Proof> proofs_of_nodes_;  // by the attempts of all clients that have used them
  Faults exits_;
  std::map<ProcessId, std::size_t> down_;  // positions in `exits_`
};

}  // namespace piccolo::programs
