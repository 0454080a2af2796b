#pragma once

// The members of one run, with their options and versions, and what the clients know about them.

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/consensus/world/member_machines.hpp"
#include "piccolo/replication/client.hpp"
#include "piccolo/replication/member.hpp"
#include "referee.hpp"

namespace piccolo::replication::detail {

class Group final : public sim::MemberMachines {
 public:
  // Adds the hosts and the members. `has_old` says that they begin with the old version.
  Group(sim::Simulation& sim, sim::ConsensusChecks& checks, Referee& referee, bool has_old);

  const MemberOptions& options(std::size_t node) const { return members_[node].options; }
  // Whether members can be told apart by their addresses. A fault can make a name lead elsewhere.
  bool has_fixed_addresses() const noexcept { return !uses_names_; }
  // Empty while the node's process is down.
  std::optional<Status> status(std::size_t node) const;
  // Call it for each entry when it is committed. Says if it raises the version too early.
  std::string complaint_about(const sim::LoggedEntry& committed);

  std::vector<HostPort> client_addresses() const;
  const ClientOptions& client_options() const noexcept { return client_options_; }
  // A healthy group answers within this time, and recovers from the faults within `recovery_time`.
  Duration request_time() const noexcept { return 6 * options(0).leader_timeout; }
  Duration recovery_time() const noexcept {
    return std::chrono::seconds(60) + 100 * options(0).leader_timeout;
  }

 private:
  struct Seat {
    MemberOptions options;
    TimePoint upgraded_at;  // it runs the old version if it starts earlier
    bool is_old = false;
    const AnyMember* running = nullptr;
  };

  void plan_upgrade(std::size_t node, Draws& draws);
  Task<Result<void>> run(Env& env, std::size_t node, store::StoreObserver* observer) override;

  sim::Simulation& simulation_;
  const sim::ConsensusChecks& checks_;
  Referee& referee_;
  bool uses_names_ = false;
  std::uint32_t committed_version_ = 1;
  std::deque<Seat> members_;
  ClientOptions client_options_;
};

}  // namespace piccolo::replication::detail
