#pragma once

// The invariants of the replicated data, observed in each node:
//   one_leader     no term has two leaders
//   same_data      all nodes apply the same entries in the same order, leave none out, and have the
//                  same data after each of them
//   digests        no node reports that another one has other data
// and those of `MemberChecks` and `DiskAudits`, for nodes that report their steps.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "piccolo/consensus/world/audits.hpp"
#include "piccolo/consensus/world/ledger.hpp"
#include "piccolo/consensus/world/member_checks.hpp"
#include "piccolo/node/store/detail/observer.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

// Node N is process N on host N.
class ConsensusChecks : public Observer {
 public:
  // `has_portable_digests` is false if members of different versions report different digests for
  // the same data. The world must then compare their data itself.
  ConsensusChecks(Simulation& sim, std::size_t nodes, AuditedFiles files,
                  bool has_portable_digests);

  // The node has started: it has applied nothing yet.
  store::StoreObserver& started(std::size_t node);

  // The files of the node are about to be deleted.
  void lose_files(std::size_t node) { replicas_[node]->checks.lose_files(); }

  // Whether a fault has damaged a file of any node.
  bool has_damage() const;

  ConsensusLedger& ledger() noexcept { return ledger_; }
  const ConsensusLedger& ledger() const noexcept { return ledger_; }
  const MemberChecks& member(std::size_t node) const { return replicas_[node]->checks; }
  // That of the highest term, whether or not it still leads; at first, node 0.
  std::size_t latest_leader() const noexcept;
  raft::Term latest_term() const noexcept;
  bool has_leader() const noexcept;
  // The term in which the node was the leader after its last step, or 0.
  raft::Term led_by(std::size_t node) const { return replicas_[node]->leads; }
  // Whether the leader of this term has asked another member to lead.
  bool was_handed_over(raft::Term term) const { return handed_over_.contains(term); }
  // Whether these nodes have a majority of the voters, whichever change of the members wins.
  bool have_majority(const std::vector<std::size_t>& nodes) const;
  // Whether the node has applied the last entry that any node has applied.
  bool is_current(std::size_t node) const { return replicas_[node]->last == entries_.size(); }
  // Since its last start.
  raft::Index applied_by(std::size_t node) const { return replicas_[node]->last; }
  raft::Index applied_by_all() const;
  std::string describe() const;  // "n1: 17, n2: 12"

  std::uint64_t leaders() const noexcept { return leader_of_.size(); }
  std::uint64_t entries() const noexcept { return entries_.size(); }
  std::uint64_t restarts() const noexcept { return restarts_; }  // of nodes with data
  std::uint64_t restored() const noexcept { return restored_; }
  std::uint64_t audits() const noexcept { return audits_.count(); }

  // A world that makes members diverge sets this. It then replaces the invariant `digests`.
  std::function<void(std::size_t node)> on_outvoted;

 private:
  class Replica final : public store::StoreObserver {
   public:
    Replica(ConsensusChecks& all, std::size_t node)
        : checks(all.sim_, all.ledger_, all.audits_, node), all_(all), node_(node) {}
    void became_leader(raft::Term term) override;
    void applied(const store::Applied& entry) override;
    void restored(raft::Position last_included, std::uint64_t data) override;
    void data_differs(raft::ServerId member, raft::Position at) override;
    void outvoted() override {
      if (all_.on_outvoted) all_.on_outvoted(node_);
    }
    void ran_scripts(std::string_view requests, raft::Position at, bool has_entry) override {
      if (all_.ledger_.on_scripts) all_.ledger_.on_scripts(requests, at, has_entry);
    }
    void opened(const raft::Raft& raft, const store::ServerFiles& files) override {
      core = &raft;
      leads = 0;
      checks.opened(raft, files);
    }
    void stepped(const raft::Event& event, const raft::Actions& actions) override {
      leads = core->role() == raft::Role::leader ? core->term() : 0;
      checks.stepped(event, actions);
    }
    void sent(const raft::Message& message) override {
      if (std::holds_alternative<raft::TimeoutNow>(message.body))
        all_.handed_over_.insert(message.term);
      checks.sent(message);
    }
    void received(const raft::Message& message) override { checks.received(message); }
    void connects_to(std::span<const HostPort> members) override { checks.connects_to(members); }

    MemberChecks checks;
    raft::Index last = 0;
    const raft::Raft* core = nullptr;  // only during the calls
    raft::Term leads = 0;

   private:
    ConsensusChecks& all_;
    std::size_t node_;
  };
  struct Entry {
    store::Applied entry;
    std::size_t first_applied_by = 0;
  };

  void storage_used(ProcessId process, std::string_view path, const StorageRequest& request,
                    const std::error_code& outcome) override;
  void disk_damaged(ProcessId process, std::string_view what) override;
  void reached(ProcessId process, std::string_view probe) override;
  void compare(const store::Applied& entry, std::size_t node);

  Simulation& sim_;
  ConsensusLedger ledger_;
  DiskAudits audits_;
  const bool has_portable_digests_;
  std::vector<std::unique_ptr<Replica>> replicas_;
  std::map<raft::Term, std::size_t> leader_of_;
  std::set<raft::Term> handed_over_;
  std::vector<Entry> entries_;  // from index 1 on
  std::uint64_t restarts_ = 0;
  std::uint64_t restored_ = 0;
};

}  // namespace piccolo::sim
