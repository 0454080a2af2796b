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
  Group(sim::Simulation& sim, sim::ConsensusChecks& checks, Referee& referee, TimeChecks& times,
        bool has_old);

  const MemberOptions& options(std::size_t node) const { return members_[node].options; }
  // Whether members can be told apart by their addresses. A fault can make a name lead elsewhere.
  bool has_fixed_addresses() const noexcept { return !uses_names_; }
  // Empty while the node's process is down.
  std::optional<Status> status(std::size_t node) const;
  bool runs_old_version(std::size_t node) const { return members_[node].is_old; }
  // Whether the world has made the node's state differ. Empty while it has none.
  std::optional<bool> is_divergent(std::size_t node) const;
  // Call it for each entry when it is committed. Fails the run if it has a wrong time, or raises a
  // version too early.
  void check(const sim::LoggedEntry& committed);

  // After the faults: stops all members, deletes their files, and restores this backup, which has
  // so many steps, on one of them. The ledger knows nothing about the new group.
  void restore(std::string backup, std::size_t steps, Duration after);
  bool awaits_restore() const noexcept { return restore_ && !restore_->has_begun; }
  bool is_restored() const noexcept { return restore_ && restore_->has_begun; }

  const std::vector<HostPort>& client_addresses() const noexcept { return client_addresses_; }
  const ClientOptions& client_options() const noexcept { return client_options_; }
  // A healthy group answers within this time, and recovers from the faults within `recovery_time`.
  Duration request_time() const noexcept { return 6 * options(0).leader_timeout; }
  Duration recovery_time() const noexcept {
    return std::chrono::seconds(60) + 100 * options(0).leader_timeout;
  }

 private:
  // The program that a member starts with depends on the time. It can hold the versions for a while
  // after its upgrade, and can then go back to the old program once.
  struct Seat {
    MemberOptions options;
    TimePoint upgraded_at = TimePoint::min();
    TimePoint back_at = TimePoint::max();
    TimePoint released_at = TimePoint::min();
    bool is_old = false;
    bool holds_versions = true;  // it has only run the old program, or held an existing group
    const AnyMember* running = nullptr;
  };
  struct Restore {
    std::string backup;
    std::size_t node = 0;
    bool has_begun = false;
  };

  void plan_upgrade(std::size_t node, Draws& draws);
  MachineType choose_program(std::size_t node);
  std::string complaint_about_versions(const sim::LoggedEntry& committed, std::uint32_t version,
                                       std::uint32_t format);
  Task<Result<void>> restore_here(Env& env, std::size_t node);
  Task<Result<void>> run(Env& env, std::size_t node, store::StoreObserver* observer) override;

  sim::Simulation& simulation_;
  const sim::ConsensusChecks& checks_;
  Referee& referee_;
  TimeChecks& times_;
  const bool has_old_;
  const bool has_old_format_;
  const bool uses_names_;
  std::uint32_t committed_version_ = 0;
  std::uint32_t committed_format_ = 0;
  std::deque<Seat> members_;
  std::optional<Restore> restore_;
  std::vector<HostPort> client_addresses_;
  ClientOptions client_options_;
};

// Puts a backup where `restore_backup` expects it.
Task<Result<void>> write_backup(Storage& storage, const std::string* content);

}  // namespace piccolo::replication::detail
