#pragma once

// What each fault of a run has done: the processes that it ended, the connection that it reset, the
// packets that it dropped, and what it undid on a disk.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/fault.hpp"

namespace piccolo::sim {

struct RunFault {
  struct Ending {
    ProcessId process = 0;
    std::string name;
    HostId host = 0;
    TimePoint started_at;
    TimePoint at;
  };

  std::size_t number = 0;  // in the order in which they began
  FaultKind kind = FaultKind::refuse;
  std::string text = {};
  TimePoint at = {};
  TimePoint until = {};
  std::uint64_t event = 0;         // as in `PathStep`
  std::vector<HostId> hosts = {};  // those that it names
  bool is_of_link = false;         // between its two hosts

  std::vector<Ending> endings = {};
  ConnectionId connection = 0;  // that it has reset, at `until`
  std::string first_disk_change = {};
  std::size_t disk_changes = 0;
  std::shared_ptr<const piccolo::detail::WatchedFault> watched = nullptr;

  // In this time. With `lost_from`, only a lost packet of that connection counts.
  bool has_acted(TimePoint begin, TimePoint end, ConnectionId lost_from = 0) const;
  bool is_power_loss() const noexcept {
    return kind == FaultKind::power_loss || kind == FaultKind::torn_write;
  }
};

class RunFaults {
 public:
  explicit RunFaults(const World& world) noexcept : world_(world) {}

  // The events of the run.
  void began(const Fault& fault, const FaultScene& scene, TimePoint until);
  void recorded(const TraceEvent& event);
  void process_started(ProcessId process) { started_at_[process] = world_.now(); }
  // These three return the fault that has done it, or null.
  const RunFault* process_ended(ProcessId process, bool killed);
  const RunFault* disk_lost(ProcessId process, std::string_view what);
  const RunFault* disk_damaged(ProcessId process, std::string_view what);

  const std::deque<RunFault>& all() const noexcept { return faults_; }
  // The last one of this kind on the host, or null.
  const RunFault* latest(HostId host, FaultKind kind) const;

 private:
  RunFault* latest_on(HostId host, const std::function<bool(const RunFault&)>& is_wanted);

  const World& world_;
  std::deque<RunFault> faults_;
  std::map<ProcessId, TimePoint> started_at_;
};

}  // namespace piccolo::sim
