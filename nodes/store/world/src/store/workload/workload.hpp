#pragma once

// What the clients of a run send, and what has become of their writes. No two writes have the same
// bytes, so each command in the log is known to come from one request:
//   exactly_once   the log has only writes that a client has sent, none twice, and none that was
//                  refused. Scripts that change nothing can run again, and without an entry
//   expiry         no key expires before its TTL has passed in true time
//   quota          the log has the quota that the members were given

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/consensus/world/ledger.hpp"
#include "piccolo/node/store/resp.hpp"
#include "piccolo/sim/simulation.hpp"
#include "store/reference/reference.hpp"
#include "store/reference/transaction.hpp"
#include "store/replicas.hpp"
#include "store/workload/referee.hpp"

namespace piccolo::sim {

// What the clients use besides GET, SET, DEL, INCR and their relatives. Each run has only some of
// it: a store whose keys expire is never idle, and rare commands would crowd each other out.
struct StoreFeatures {
  bool edits = false;  // the other commands on strings and keys, and conditional writes
  bool expiry = false;
  bool transactions = false;
  bool scripts = false;
  bool collections = false;
  bool scans = false;
  bool subscribers = false;
  bool locks = false;
  bool flushes = false;
  bool large_values = false;
  std::uint64_t quota_bytes = 0;
};

struct SentWrite {
  CommandWords words;
  int protocol = 2;
  Transaction transaction = {};  // if the words are EXEC
  TimePoint sent_at = {};
  bool is_refused = false;
  // If it was sent to a leader that must close its connections at a failover: that one's term.
  raft::Term only_in = 0;
  std::optional<LateWrites::Origin> origin = {};  // none while a member may have an older release
  // When it is committed:
  raft::Index entry = 0;
  std::uint64_t order = 0;  // among all writes, from 1
  std::string reply = {};
  bool is_repeatable = false;  // it came with scripts, and has changed nothing
  bool is_unlogged = false;  // then it may also have no entry, and has seen the data after `entry`
};

class StoreWorkload {
 public:
  StoreWorkload(Simulation& sim, StoreReplicas& replicas, const StoreFeatures& features);

  // `bytes`: the request, or "MULTI" and those that it has queued. Null if another write had them.
  SentWrite* announce(std::string bytes, SentWrite write);
  // Whether some node may not know yet that the store uses the newest data version.
  bool may_use_old_version() const;

  Simulation& sim;
  const StoreReplicas& replicas;
  ConsensusLedger& ledger;
  LateWrites& late_writes;
  const StoreFeatures features;
  ReferenceData data;

  std::vector<std::string> keys;    // the first few get most of the commands
  std::size_t large_bytes = 0;      // left for large values and commands
  std::size_t runaway_scripts = 0;  // left
  bool has_endless_scripts = false;
  std::uint64_t values = 0;  // so far

  // For reports:
  std::uint64_t expired = 0;
  std::uint64_t aborted = 0;   // transactions, by WATCH
  std::uint64_t at_quota = 0;  // writes
  std::uint64_t scans = 0;
  std::uint64_t messages = 0;

 private:
  // The data that requests are executed on, as a part of `entry`.
  struct Execution {
    ReferenceData& data;
    Referee& referee;
    raft::Index entry = 0;
    bool has_scripts = false;
    bool is_unlogged = false;
    raft::Term term = 0;  // of the entry, if there is one
  };

  void ran_scripts(std::string_view requests, raft::Position at, bool has_entry);
  void execute(const LoggedEntry& entry);
  void execute(std::string_view requests, const Execution& on);
  void execute(SentWrite& write, const Execution& on);
  void apply_header(const store::RequestParser& header, ReferenceData& to);
  std::string execute_transaction(const SentWrite& write, const ReferenceWrite& context);

  std::map<std::string, SentWrite, std::less<>> writes_;
  // The requests of which entries have the effects, by index and term.
  std::map<std::pair<raft::Index, raft::Term>, std::string> scripts_;
  std::uint64_t executed_ = 0;
  Referee referee_;
};

// How long a key with this TTL certainly lives, from when its request was sent.
Duration shortest_life(Simulation& sim, Duration life);

// For messages: printable, and not much longer than a line.
std::string excerpt(std::string_view bytes);
std::string excerpt(const CommandWords& words);

}  // namespace piccolo::sim
