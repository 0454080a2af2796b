// Who the members are, and how they change.

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "piccolo/consensus/world/member_checks.hpp"

namespace piccolo::sim {

void MemberChecks::connects_to(std::span<const HostPort> members) {
  addresses_.clear();
  for (const HostPort& member : members) addresses_.push_back(member.to_string());
  addresses_of_ = nullptr;
  is_loading_ = false;
}

// After the actions of the previous step.
void MemberChecks::check_members_in_use() {
  if (is_loading_ || addresses_of_ == last_->configured) return;
  addresses_of_ = last_->configured;
  const std::vector<raft::Server>& servers = last_->members().servers;
  for (const raft::Server& server : servers) {
    require(std::ranges::count(addresses_, server.address) == 1, "members",
            "does not connect to the member {}", server.address);
  }
  for (const std::string& address : addresses_) {
    const bool is_member = std::ranges::count(servers, address, &raft::Server::address) > 0;
    require(is_member || servers.empty() || ledger_.asked_to_add.contains(address), "members",
            "connects to {}, which is not a member", address);
  }
}

// A learner may lack as much as can be on its way to it.
bool MemberChecks::is_caught_up(raft::Index has) const {
  const raft::Log& log = raft_->log();
  return has > 0 && has >= log.base().index &&
         log.bytes(std::min(has, before_.commit), before_.commit) < raft_->limits().in_flight_bytes;
}

void MemberChecks::check_change(const raft::Configuration& next) {
  const LoggedEntry& old = *before_.last->configured;
  require(next == last_->members(), "members", "stores other members than it has chosen");
  require(old.at.index <= before_.commit, "members",
          "changes the members, but the change in entry {} is not committed", old.at.index);
  require(ledger_.in_log_of(*last_, before_.commit).at.term == raft_->term(), "members",
          "changes the members before it has committed an entry of its term");
  require(next.voters() > 0, "members", "removes the last voter");
  std::set<raft::ServerId> servers;
  for (const raft::Server& server : old.parsed.servers) servers.insert(server.id);
  for (const raft::Server& server : next.servers) servers.insert(server.id);
  int voters_changed = 0;
  for (const raft::ServerId server : servers) {
    if (old.parsed.has_voter(server) != next.has_voter(server)) ++voters_changed;
    check_change_of(old.parsed.find(server), next.find(server));
    if (next.find(server) != nullptr) continue;
    knows_.heard.erase(server);
    knows_.caught_up.erase(server);
  }
  require(voters_changed <= 1, "members", "changes {} voters at once", voters_changed);
}

// One of them may be null.
void MemberChecks::check_change_of(const raft::Server* old, const raft::Server* next) {
  if (next == nullptr) {
    require(ledger_.asked_to_remove.contains(old->address) || ledger_.lost.contains(old->id),
            "members", "removes {}, although nobody has asked for that", old->address);
  } else if (old == nullptr) {
    const auto& servers = before_.last->members().servers;
    const auto replaced = std::ranges::find(servers, next->address, &raft::Server::address);
    require(replaced == servers.end() ? ledger_.asked_to_add.contains(next->address)
                                      : ledger_.lost.contains(replaced->id),
            "members", "adds {}, although nobody has asked for that", next->address);
    require(!next->votes, "members", "adds {} as a voter before it has the data", next->address);
  } else if (next->votes && !old->votes) {
    require(knows_.caught_up.contains(next->id), "members", "lets {} vote before it has the data",
            next->address);
  }
}

}  // namespace piccolo::sim
