#pragma once

// What each single fault has done, and how to undo what outlasts it. `FaultCounts` has the sums for
// each kind.

#include <array>
#include <memory>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/fault_kinds.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo {
class World;
}

namespace piccolo::detail {

// Where a packet or a call has met a fault.
struct EffectSite {
  HostId host = 0;
  HostId sender = host;        // of a packet to `host`
  ConnectionId lost_from = 0;  // the connection of a packet that was lost
  bool is_sync = false;
};

struct WatchedFault {
  enum class Reach : std::uint8_t { hosts, links_of_hosts, one_way, both_ways };
  struct Effect {
    TimePoint at;
    ConnectionId lost_from = 0;
    bool operator==(const Effect&) const = default;
  };

  FaultKind kind = FaultKind::refuse;
  TimePoint from;
  TimePoint until;
  std::vector<HostId> hosts = {};  // none: any
  Reach reach = Reach::hosts;
  bool is_of_syncs = false;
  bool keeps_all_effects = false;  // otherwise only the first

  std::vector<Effect> effects = {};
  ConnectionId hung_up = 0;

  bool has_acted() const noexcept { return !effects.empty(); }
  bool covers(const EffectSite& site) const noexcept;
  void add(Effect effect);
};

class FaultEffects {
 public:
  static FaultEffects& of(const World& world) noexcept;

  // Call it just before the fault is injected.
  void watch(WatchedFault fault);
  // Null if no fault of the kind is watched.
  std::shared_ptr<WatchedFault> latest(FaultKind kind) const;
  bool watches(FaultKind kind) const noexcept {
    return !faults_[static_cast<std::size_t>(kind)].empty();
  }
  // The effect belongs to the faults that are active at its site, or else to the last one that was.
  [[gnu::noinline]] void add(FaultKind kind, const EffectSite& site, TimePoint now);

  // Takes this offset from the wall clock of the host. That does not count as a fault.
  static void correct_clock(World& world, HostId host, Duration error);
  // Resets those connections of the process on which nothing can arrive any more. Returns their
  // number.
  static std::size_t reset_dead_connections(World& world, ProcessId process);
  // Whether another host has looked it up, and none has connected to it without that.
  static bool is_found_by_name(const World& world, HostId host);

 private:
  std::array<std::vector<std::shared_ptr<WatchedFault>>, fault_kinds> faults_;
};

}  // namespace piccolo::detail
