#pragma once

//   late_write   once a member has closed a connection, no write of that connection enters the log
//                behind one that any client has sent since
// It does not hold if the member was killed, or while some members have an older release.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "piccolo/consensus/world/ledger.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::sim {

class LateWrites final : public Observer {
 public:
  struct Origin {
    ConnectionId connection = 0;
    TimePoint sent_at;
  };

  explicit LateWrites(Simulation& sim) noexcept : sim_(sim) {}

  // Of a write that a client sends now, on its connection from this endpoint.
  Origin origin_at(const Endpoint& client) const;
  // For each write, in the order of the log. Returns whether it breaks the rule.
  bool is_late(const Origin& origin);
  void report(raft::Index entry, std::string_view write);

  // For runs in which nothing else reads the log. It finds requests that are logged as they are
  // sent; no two may have the same bytes.
  void read_log(ConsensusLedger& ledger);
  void announce(std::string request, const Endpoint& client);

 private:
  void process_started(ProcessId process) override { killed_.erase(process); }
  void process_ended(ProcessId process, bool killed) override {
    if (killed) killed_.insert(process);
  }
  void connected(const StreamEnd& end) override { connections_[end.local] = end.connection; }
  void closed(const StreamEnd& end) override;
  void committed(const LoggedEntry& entry);

  Simulation& sim_;
  std::set<ProcessId> killed_;
  std::map<Endpoint, ConnectionId> connections_;
  std::map<ConnectionId, TimePoint> closed_at_;
  std::map<std::string, Origin, std::less<>> announced_;
  TimePoint latest_sent_at_;  // of the writes in the log
};

}  // namespace piccolo::sim
