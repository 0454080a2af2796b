// An operator adds or removes a member, or chooses the leader, while the group works.

#include <algorithm>
#include <string>
#include <utility>

#include "piccolo/consensus/detail/membership.hpp"

namespace piccolo::consensus {
namespace {

bool contains(const std::vector<HostPort>& list, const HostPort& address) {
  return std::ranges::find(list, address) != list.end();
}

// The last wish counts, also if the change for the earlier one is on its way.
void replace(std::vector<HostPort>& old_wishes, std::vector<HostPort>& wishes,
             const HostPort& address) {
  std::erase(old_wishes, address);
  if (!contains(wishes, address)) wishes.push_back(address);
}

}  // namespace

Membership::Decision Membership::change(Change change, const HostPort& address) {
  if (raft_.role() != raft::Role::leader) return {Refusal::not_leader};
  const auto& servers = raft_.configuration().servers;
  const auto server = std::ranges::find(servers, address.to_string(), &raft::Server::address);
  const bool is_member = server != servers.end();
  switch (change) {
    case Change::add:
      if (is_member && !contains(removed_, address)) return {Refusal::is_member};
      if (std::string reason = is_member ? std::string() : objection_to_adding(address);
          !reason.empty()) {
        if (std::erase(added_, address) > 0) use_configuration();
        return {Refusal::second_group, std::move(reason)};
      }
      replace(removed_, added_, address);
      use_configuration();
      break;
    case Change::remove:
      if (!is_member && !contains(added_, address)) return {Refusal::not_a_member};
      if (is_member && servers.size() == 1) {
        std::erase(removed_, address);  // or it would leave as soon as another member joins
        return {Refusal::last_member};
      }
      if (is_member && !has_majority_without(server->id)) return {Refusal::no_majority};
      if (!contains(removed_, address)) {
        removals_wait_until_ = saturating_add(env_.clock.now(), 4 * settings_.heartbeat);
      }
      replace(added_, removed_, address);
      use_configuration();
      break;
    case Change::lead:
      if (!is_member) return {Refusal::not_a_member};
      if (transfer_.term != raft_.term() || transfer_.to != server->id)
        transfer_ = {raft_.term(), server->id};
      transfer_.is_wanted = true;
      begin_wanted_transfer();
      break;
  }
  return {Refusal::none};
}

// The leader takes no commands while it hands over. So it pauses between two attempts, in case the
// other member cannot take over.
void Membership::begin_wanted_transfer() {
  const TimePoint now = env_.clock.now();
  if (!transfer_.is_wanted || transfer_.term != raft_.term() || now < transfer_.not_before) return;
  transfer_.is_wanted = false;
  transfer_.not_before = saturating_add(now, 3 * settings_.leader_timeout);
  steps_.post(raft::TransferLeadership{transfer_.to});
}

// A removal waits for a few heartbeats. If another member has just failed, the leader notices that
// meanwhile, and does not leave the group without a majority.
void Membership::begin_due_removal() {
  if (!removals_wait_until_ || env_.clock.now() < *removals_wait_until_) return;
  removals_wait_until_.reset();
  adjust_members();
}

// The next change that an operator has asked for and that is possible now.
std::optional<raft::Configuration> Membership::wanted_change() {
  raft::Configuration next = raft_.configuration();
  for (const MemberStatus& member : links_.members()) {
    const bool is_wanted = std::ranges::find(added_, member.address) != added_.end();
    if (!is_wanted || !member.connected || !member.hello) continue;
    const std::string address = member.address.to_string();
    if (std::ranges::count(next.servers, address, &raft::Server::address) > 0) continue;
    const auto known = std::ranges::find(next.servers, member.hello->server, &raft::Server::id);
    if (known == next.servers.end()) {
      // Since the request, this node has told its hosts, and others may have been added.
      if (!objection_to_adding(member.address).empty()) continue;
      next.servers.push_back({member.hello->server, address, false});
    } else if (is_misled(member)) {
      continue;
    } else {
      known->address = address;  // it has moved
    }
    return next;
  }
  if (removals_wait_until_) return std::nullopt;
  for (const HostPort& address : removed_) {
    const auto server =
        std::ranges::find(next.servers, address.to_string(), &raft::Server::address);
    if (server == next.servers.end() || !has_majority_without(server->id)) continue;
    next.servers.erase(server);
    return next;
  }
  return std::nullopt;
}

// A request names an address. Once it is carried out, it must not outlive a move: the leader would
// wait for a node at the old address, or remove the member that takes the new one.
void Membership::forget_finished_requests(const raft::Configuration& next) {
  const auto& servers = raft_.configuration().servers;
  for (const raft::Server& before : servers) {
    const raft::Server* const after = next.find(before.id);
    if (after == nullptr || after->address == before.address) continue;
    std::erase_if(added_, [&](const HostPort& at) { return at.to_string() == before.address; });
    if (std::ranges::count(servers, after->address, &raft::Server::address) > 0) continue;
    std::erase_if(removed_, [&](const HostPort& at) { return at.to_string() == after->address; });
  }
}

// A removal takes effect before it is committed. Without a majority, it could not even be undone.
bool Membership::has_majority_without(raft::ServerId removed) const {
  int surplus = 0;
  for (const raft::Server& server : raft_.configuration().servers) {
    if (server.votes && server.id != removed) surplus += is_reachable(server.id) ? 1 : -1;
  }
  return surplus > 0;
}

}  // namespace piccolo::consensus
