#pragma once

// One server of a Raft cluster, as a pure state machine: it has no clock, network, disk or
// randomness. The program passes everything that happens to `step`, and performs the actions that
// it returns.
//
//   Actions actions = raft.step(Receive{message});
//
// Actions must be performed in the order of the members of `Actions`, and those of one step before
// those of the next. Only the changes of the log can become durable later: the program reports this
// with `Durable`.
//
// Any event is safe at any time, also repeated, late or never. Progress needs the three time-outs:
//
//   HeartbeatTimeout  while it is the leader, for example every 50 ms
//   LeaderTimeout     when nothing has restarted the timer for a time T, for example 500 ms, and
//                     then every T
//   ElectionTimeout   when nothing has restarted the timer for a random time between T and 2 T, and
//                     then after such times

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "piccolo/node/raft/entry.hpp"
#include "piccolo/node/raft/log.hpp"
#include "piccolo/node/raft/message.hpp"

namespace piccolo::raft {

// ---- events ----

struct Receive {
  Message message;  // to this server
};
// A part of a long message has arrived. Heartbeats and their answers wait behind that message, so
// this event takes their place. Repeat it as often as heartbeats. It is not in the paper.
struct Receiving {
  ServerId from = 0;
};
struct HeartbeatTimeout {};
struct LeaderTimeout {};
struct ElectionTimeout {};
// Appends a command. `Actions::proposed` tells its index.
struct Propose {
  std::shared_ptr<const std::string> command;
};
// Asks when reads that have arrived can be executed. `Actions::read` has the answer, now or later.
// Ask again after the answer: another `Read` takes the place of one without an answer.
struct Read {
  std::uint64_t id = 0;  // any number
};
// The log is durable up to this entry, and no change that still waits for the disk can remove it.
struct Durable {
  Position last;
};
// There is a durable snapshot of the state machine after the entry `last_included`, which was
// committed. Entries up to `drop_through`, which is not greater, are no longer needed; keep some
// for servers that are a little behind.
struct SnapshotTaken {
  Index last_included = 0;
  Index drop_through = 0;
};
// A connection to this server was lost, perhaps with a snapshot. Without this event, the snapshot
// is not sent again.
struct SnapshotLost {
  ServerId to = 0;
};
// Adds, removes, promotes or demotes one server (thesis, 4.1). `Actions::proposed` tells the index.
struct ChangeConfiguration {
  Configuration next;
};
// Founds a cluster: this configuration becomes the first entry of the log. Ignored if this server
// has a log. Only one server may ever do this, while the others have no log, either.
struct Found {
  Configuration servers;
};
// Makes another server the leader, if it is a voter that can catch up before the next
// LeaderTimeout.
struct TransferLeadership {
  ServerId to = 0;
};

using Event = std::variant<Receive, Receiving, HeartbeatTimeout, LeaderTimeout, ElectionTimeout,
                           Propose, Read, Durable, SnapshotTaken, SnapshotLost, ChangeConfiguration,
                           Found, TransferLeadership>;

// ---- actions ----

// What a server must never forget, besides its log and snapshot.
struct Vote {
  Term term = 0;
  ServerId voted_for = 0;  // in this term; 0: nobody
  bool operator==(const Vote&) const = default;
};

struct ReadAnswer {
  std::uint64_t id = 0;
  // Execute the read when the state machine has applied this entry. 0: this server is not the
  // leader, or no longer.
  Index index = 0;
};

struct Actions {
  // Must be durable before anything else of this step happens.
  std::optional<Vote> vote;
  // Replace the state machine and the snapshot on disk by this one, whose content has arrived with
  // the message of this step. Then drop the whole log: it begins again behind the snapshot, which
  // must be durable before.
  std::optional<Snapshot> restore;
  // Changes of the log on disk: drop all entries from this index on, unless 0, and then append the
  // new last ones.
  Index drop_from = 0;
  std::size_t appended = 0;
  // These do not wait for the log.
  std::vector<Message> messages;
  // Of `Propose` and `ChangeConfiguration`: the index of the new entry, whose term is the current
  // one. 0: refused without effect. The entry is committed if, and only if, the entry that the
  // state machine gets with this index has this term.
  Index proposed = 0;
  std::optional<ReadAnswer> read;
  // Restart the timers of `LeaderTimeout` and `ElectionTimeout`.
  bool restart_timers = false;
};

// ---- the server ----

// What is on the disk when a server starts. A new server has nothing.
struct Stored {
  Vote vote;
  Snapshot snapshot;
  // Its base is not behind the snapshot, and it contains `snapshot.last_included`.
  Log log;
};

struct Limits {
  std::size_t message_bytes = std::size_t{256} << 10U;     // entries in one message
  std::size_t in_flight_bytes = std::size_t{4} << 20U;     // sent to one server, not acknowledged
  std::size_t uncommitted_bytes = std::size_t{64} << 20U;  // beyond, `Propose` is refused
  // Freeing the memory of a million entries at once would take a tenth of a second.
  Index dropped_in_step = 100;
};

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };

class Raft {
 public:
  Raft(ServerId self, Stored stored, Limits limits = Limits());

  // Throws `std::logic_error` if an invariant of the algorithm is broken: by a bug, or by a disk
  // that has lost durable data. Then the server must stop.
  Actions step(const Event& event);

  ServerId self() const noexcept { return self_; }
  Role role() const noexcept { return role_; }
  Term term() const noexcept { return vote_.term; }
  const Vote& vote() const noexcept { return vote_; }
  const Limits& limits() const noexcept { return limits_; }
  ServerId leader() const noexcept { return leader_; }  // 0: unknown
  // The state machine can apply all entries up to here.
  Index commit_index() const noexcept { return commit_; }
  const Log& log() const noexcept { return log_; }
  const Snapshot& snapshot() const noexcept { return snapshot_; }
  // The latest in the log, committed or not.
  const Configuration& configuration() const noexcept { return configurations_.rbegin()->second; }
  // As of this entry, which is not before the snapshot.
  const Configuration& configuration_at(Index index) const noexcept {
    return std::prev(configurations_.upper_bound(index))->second;
  }
  // The index of the latest configuration up to this entry, or of the snapshot that contains it.
  Index configured_at(Index index) const noexcept {
    return std::prev(configurations_.upper_bound(index))->first;
  }
  // Leader: up to where the log of this server is known to be the same.
  Index match_of(ServerId server) const noexcept;

 private:
  friend struct RaftState;  // for tests, which compare complete states

  // What the leader knows about another server.
  struct Progress {
    Index next = 1;   // the next entry to send
    Index match = 0;  // known to be the same
    // Looking for the last common entry, with one message at a time.
    bool is_probing = true;
    bool is_waiting = false;  // for the answer to a probe
    bool is_heard = false;    // since the last LeaderTimeout
    Index restoring = 0;      // the last entry of a snapshot that is on its way
    std::uint64_t round = 0;  // the latest that it has answered
  };

  // Whether a majority of the voters meets the condition. The leader itself does.
  template <class Condition>
  bool majority(Condition is_met) const {
    std::size_t servers = configuration().has_voter(self_) ? 1 : 0;
    for (const auto& [server, progress] : others_) {
      if (configuration().has_voter(server) && is_met(progress)) ++servers;
    }
    return servers >= configuration().majority();
  }

  // raft.cpp
  void on(const Receive& event);
  void on(const Durable& event);
  void on(const SnapshotTaken& event);
  void become_follower(Term term, ServerId leader);
  void set_vote(Vote vote);
  void append(Entry entry);
  void drop_log_from(Index index);
  void send(ServerId to, Term term, decltype(Message::body) body);

  // invariants.cpp
  void check_invariants(Vote vote_before, Index commit_before) const;
  void require(bool holds, const char* invariant) const {
    if (!holds) broken(invariant);
  }
  [[noreturn]] void broken(const char* invariant) const;

  // election.cpp
  void on(const LeaderTimeout& event);
  void on(const Receiving& event);
  void on(const ElectionTimeout& event);
  bool may_lead() const;
  void receive(const Message& from, const RequestVote& request);
  void receive(const Message& from, const RequestVoteReply& reply);
  void receive(const Message& from, const TimeoutNow& request);
  void ask_for_votes(bool is_pre_vote, bool is_transfer);
  void count_vote(ServerId from);
  void become_leader();

  // follower.cpp
  void receive(const Message& from, const AppendEntries& request);
  void receive(const Message& from, const InstallSnapshot& request);
  void restore(const Snapshot& snapshot);
  void follow(ServerId leader);
  void store_entries(Position prev, const std::vector<Entry>& entries);
  void acknowledge(std::uint64_t round);

  // leader.cpp
  void on(const HeartbeatTimeout& event);
  void on(const Propose& event);
  void on(const SnapshotLost& event);
  void receive(const Message& from, const AppendEntriesReply& reply);
  void receive(const Message& from, const InstallSnapshotReply& reply);
  void matched(Progress& progress, Index match);
  void replicate();
  void replicate_to(ServerId server, Progress& progress);
  Index send_entries(ServerId server, Index next);
  void send_heartbeat(ServerId server, const Progress& progress);
  void advance_commit();

  // read.cpp
  void on(const Read& event);
  void finish_read();
  void refuse_read();

  // configuration.cpp
  void on(const ChangeConfiguration& event);
  void on(const Found& event);
  void on(const TransferLeadership& event);
  void track_servers();
  void continue_transfer();

  ServerId self_;
  Limits limits_;

  Vote vote_;
  Snapshot snapshot_;
  Log log_;
  Index drop_through_ = 0;                         // this step and the next ones drop them
  Index durable_;                                  // the log is on disk up to here
  std::map<Index, Configuration> configurations_;  // of the snapshot, and of the log behind it

  Role role_ = Role::follower;
  ServerId leader_ = 0;
  Index commit_;

  // Follower: this log is the same as the leader's up to here.
  Index verified_ = 0;
  std::uint64_t answered_round_ = 0;

  std::set<ServerId> votes_;  // candidate: who has granted it

  // Leader:
  std::map<ServerId, Progress> others_;
  Index own_first_ = 0;  // its first entry
  std::uint64_t round_ = 0;
  std::optional<ReadAnswer> reading_;  // the answer, when a majority has confirmed this round
  ServerId transfer_to_ = 0;

  Actions actions_;
};

}  // namespace piccolo::raft
