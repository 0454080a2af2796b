#pragma once

// What each single fault has done, and how to undo what outlasts it. `FaultCounts` has the sums for
// each kind.

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/fault_kinds.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo {
class World;
struct Hup;
struct HupAny;
}  // namespace piccolo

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
  // What a hang-up has hit, for people: "between n1 at 10.0.0.1:40000 and n2 at 10.0.0.2:80". It is
  // empty for other faults, and while a hang-up waits for its message.
  std::string remark = {};
  // Called when a hang-up that has waited for a message ends its connection. Can be null.
  std::function<void(std::string_view remark)> on_hang_up = nullptr;

  bool has_acted() const noexcept { return !effects.empty(); }
  bool covers(const EffectSite& site) const noexcept;
  void add(Effect effect);
};

// Appends the remark in parentheses, unless it is empty.
std::string with_remark(std::string line, std::string_view remark);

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

  // The `remark` of a hang-up, if it were injected now.
  static std::string remark_on(const World& world, const Hup& fault);
  static std::string remark_on(const World& world, const HupAny& fault);
  // The same and the hang-up itself, for a `Hup` whose `pick` is the id of its connection.
  static std::string remark_on_connection(const World& world, const Hup& fault);
  static void hang_up_connection(World& world, const Hup& fault);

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
