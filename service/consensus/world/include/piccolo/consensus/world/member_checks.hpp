#pragma once

// Checks each step and each message of one node against the rules of the consensus:
//   promises      what it has told others is on its disk, also after a restart
//   elections     terms, votes, who may begin an election, who wins it, who steps down
//   replication   logs match, a leader has all committed entries, only conflicts are overwritten
//   commits       a majority of the voters has acknowledged each committed entry
//   reads         a majority confirms the leader after a read has arrived
//   members       those of the log are in use; they change one at a time, and only on request
//   links         a message arrives unchanged, and at most once
//
// The checks derive terms, logs and members from the ledger, not from what the node believes.

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "piccolo/consensus/world/audits.hpp"
#include "piccolo/consensus/world/ledger.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

class MemberChecks {
 public:
  MemberChecks(Simulation& sim, ConsensusLedger& ledger, DiskAudits& audits, std::size_t node)
      : sim_(sim), ledger_(ledger), audits_(audits), node_(node) {}

  // As in `store::StoreObserver`.
  void opened(const raft::Raft& raft, const store::ServerFiles& files);
  void stepped(const raft::Event& event, const raft::Actions& actions);
  void sent(const raft::Message& message);
  void received(const raft::Message& message);
  void connects_to(std::span<const HostPort> members);

  void names_changed();  // of its files
  void disk_failed() noexcept { has_disk_error_ = true; }
  // Its files are deleted, which ends its promises.
  void lose_files();
  // By a fault. From now on it may give up its files, but not use them with less than it promised.
  void disk_damaged() noexcept { promises_.is_damaged = true; }
  bool is_damaged() const noexcept { return promises_.is_damaged; }
  void gives_up_files();

  // 0 while it has no files.
  raft::ServerId id() const noexcept { return promises_.id; }
  // As of its last step. Null while it has no files.
  const LoggedEntry* last_entry() const noexcept { return id() == 0 ? nullptr : last_; }
  bool keeps_entries() const noexcept { return promises_.kept != nullptr; }
  raft::Index log_base() const noexcept { return before_.base; }
  bool has_stepped_down() const noexcept { return id() != 0 && before_.role != raft::Role::leader; }

 private:
  struct Step {
    const raft::Event& event;
    const raft::Actions& actions;
    const raft::Message* message;  // that has arrived

    template <class Event>
    const Event* is() const noexcept {
      return std::get_if<Event>(&event);
    }
    template <class Body>
    const Body* got() const noexcept {
      return message == nullptr ? nullptr : std::get_if<Body>(&message->body);
    }
    // The first such message of the step.
    template <class Body>
    const Body* sends_to(raft::ServerId server) const noexcept {
      for (const raft::Message& each : actions.messages) {
        const Body* const body = std::get_if<Body>(&each.body);
        if (body != nullptr && each.to == server) return body;
      }
      return nullptr;
    }
  };
  struct Before {
    raft::Role role = raft::Role::follower;
    raft::Vote vote;
    raft::ServerId leader = 0;
    raft::Index commit = 0;
    raft::Index snapshot = 0;
    raft::Index base = 0;
    const LoggedEntry* last = nullptr;
  };
  struct PendingRead {
    std::uint64_t since;    // a moment of the ledger
    raft::Index committed;  // by then
  };
  // What the node has learned in its current role.
  struct Knowledge {
    std::set<raft::ServerId> votes;
    std::map<raft::ServerId, raft::Index> acknowledged;
    std::set<raft::ServerId> heard;      // since the last LeaderTimeout
    std::set<raft::ServerId> caught_up;  // learners, at some step
    raft::ServerId transfer_to = 0;
  };

  // Returns `holds`. The text follows the name of the node.
  template <class... Arguments>
  bool require(bool holds, const char* invariant, fmt::format_string<Arguments...> text,
               Arguments&&... arguments) {
    if (!holds) fail(invariant, fmt::format(text, std::forward<Arguments>(arguments)...));
    return holds;
  }
  bool is_leader() const noexcept { return raft_->role() == raft::Role::leader; }
  bool was_leader() const noexcept { return before_.role == raft::Role::leader; }
  bool has_same_term() const noexcept { return raft_->term() == before_.vote.term; }

  // member_checks.cpp
  void fail(const char* invariant, const std::string& what);
  bool may_have_new_disk() const;
  void remember();
  void learn(const Step& step);
  void consider_audit(DiskAudits::Occasion occasion);
  void promise_vote(raft::Vote vote);
  void promise_entries(const LoggedEntry& last);
  void acknowledges(const raft::Message& message, raft::Index match);

  // election_checks.cpp
  void check_term(const Step& step);
  void check_vote(const Step& step, const raft::RequestVote& request);
  void check_campaign(const Step& step);
  bool may_lead() const;
  void check_new_leader();
  void check_follower(const Step& step);
  void check_leader(const Step& step);

  // log_checks.cpp
  bool check_log(const Step& step);
  bool check_replaced(const Step& step);
  bool check_appended(const Step& step);
  void check_size(const raft::AppendEntries& request);
  void check_commit();
  void check_proposal(const Step& step);
  void check_read(const Step& step);

  // membership_checks.cpp
  void check_members_in_use();
  bool is_caught_up(raft::Index has) const;
  void check_change(const raft::Configuration& next);
  void check_change_of(const raft::Server* old, const raft::Server* next);

  Simulation& sim_;
  ConsensusLedger& ledger_;
  DiskAudits& audits_;
  const std::size_t node_;
  bool has_failed_ = false;
  bool has_disk_error_ = false;  // since its last promise
  ServerPromises promises_;

  // Of the running process:
  const raft::Raft* raft_ = nullptr;
  const store::ServerFiles* files_ = nullptr;
  const LoggedEntry* last_ = nullptr;
  Before before_;
  Knowledge knows_;
  std::optional<PendingRead> read_;
  DiskAudits::Occasion next_audit_ = DiskAudits::Occasion::acknowledged;
  std::vector<std::string> addresses_;         // that it connects to
  const LoggedEntry* addresses_of_ = nullptr;  // the members that they were compared with
  bool is_loading_ = false;                    // a snapshot, whose members are used after that
};

}  // namespace piccolo::sim
