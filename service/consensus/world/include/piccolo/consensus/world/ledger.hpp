#pragma once

// What the members of a group have appended, committed and promised so far. No node knows all of
// it, and it survives their restarts.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/node/raft/raft.hpp"

namespace piccolo::sim {

// An entry that some log has had. With `previous`, it stands for that whole log.
struct LoggedEntry {
  raft::Position at;
  raft::Entry entry;
  const LoggedEntry* previous = nullptr;
  const LoggedEntry* configured = nullptr;  // the latest one with members, up to this one
  raft::Configuration parsed;               // if it has members itself

  const raft::Configuration& members() const noexcept { return configured->parsed; }
};

// What a server has told others, and so must have on its disk.
struct ServerPromises {
  raft::ServerId id = 0;
  std::uint64_t cluster = 0;
  raft::Vote vote;
  const LoggedEntry* kept = nullptr;  // its log, up to here; null: nothing
  bool is_damaged = false;            // by a fault: it may refuse its files instead
};

// What a server reads from its files when it starts.
struct ServerState {
  raft::ServerId id;
  std::uint64_t cluster;
  const raft::Vote& vote;
  const raft::Snapshot& snapshot;
  const raft::Log& log;
};

class ConsensusLedger {
 public:
  struct Term {
    const LoggedEntry* last = nullptr;  // of its leader
    // The moment of each server's latest answer to that leader.
    std::map<raft::ServerId, std::uint64_t> answered_at;
  };

  ConsensusLedger();
  ConsensusLedger(const ConsensusLedger&) = delete;
  ConsensusLedger& operator=(const ConsensusLedger&) = delete;

  // Null if no log has had it. {0, 0} is the empty log.
  const LoggedEntry* find(raft::Position at) const;
  const LoggedEntry& append(const LoggedEntry& previous, const raft::Entry& entry);
  // The entry with this index, or `last` if the index is greater.
  const LoggedEntry& in_log_of(const LoggedEntry& last, raft::Index index) const noexcept;
  // Forgets all logs. For a founder that has lost its disk before anything was committed.
  void begin_again();

  raft::Index commit_index() const noexcept { return committed_.size() - 1; }
  const LoggedEntry& committed(raft::Index index) const { return *committed_.at(index).entry; }
  bool is_committed(const LoggedEntry& entry) const noexcept;
  const LoggedEntry& committed_before(raft::Term term) const noexcept;  // the last such entry
  // False if its log lacks an entry that is committed.
  bool commit(const LoggedEntry& last, raft::Term by);

  // Each is empty, or says what is wrong.
  std::string complaint_about(const raft::Snapshot& snapshot) const;
  std::string complaint_about(const ServerState& state, const ServerPromises& promises) const;

  // Greater with each call: orders events on different nodes.
  std::uint64_t moment() noexcept { return ++moments_; }

  std::function<void(const LoggedEntry&)> on_commit;  // for each entry, in their order
  // See `StoreObserver::ran_scripts`.
  std::function<void(std::string_view, raft::Position, bool)> on_scripts;
  std::map<raft::Term, Term> terms;
  std::vector<std::uint64_t> data{0};  // the digest of all data after each applied entry
  std::uint64_t cluster = 0;
  std::uint64_t confirmed_read = 0;  // the moment at which the latest confirmed read began
  std::set<raft::ServerId> lost;     // servers whose files are gone
  // Addresses that an administrator has named.
  std::set<std::string> asked_to_add;
  std::set<std::string> asked_to_remove;
  // Digests of the messages that have not arrived, by sender and receiver.
  std::map<std::pair<raft::ServerId, raft::ServerId>, std::vector<std::uint64_t>> in_flight;

 private:
  struct Committed {
    const LoggedEntry* entry;
    raft::Term by;
  };

  std::string complaint_about(const raft::Log& log) const;

  std::deque<LoggedEntry> entries_;
  std::map<std::pair<raft::Index, raft::Term>, const LoggedEntry*> by_position_;
  std::vector<Committed> committed_;  // by index
  std::uint64_t moments_ = 0;
};

// Whether more than half of the voters meet the condition.
template <class Condition>
bool most_voters(const raft::Configuration& members, const Condition& is_met) {
  int surplus = 0;
  for (const raft::Server& server : members.servers) {
    if (server.votes) surplus += is_met(server.id) ? 1 : -1;
  }
  return surplus > 0;
}

bool same_content(const raft::Entry& one, const raft::Entry& other) noexcept;

}  // namespace piccolo::sim
