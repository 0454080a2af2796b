// The words in which operators see the state of a member.

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/consensus/detail/second_group.hpp"

namespace piccolo::consensus {

std::string_view Driver::role() const {
  if (membership_->was_removed()) return "removed";
  const raft::Server* const self = raft_->configuration().find(raft_->self());
  switch (raft_->role()) {
    case raft::Role::leader:
      return "leader";
    case raft::Role::pre_candidate:
    case raft::Role::candidate:
      return "candidate";
    case raft::Role::follower:
      break;
  }
  return self != nullptr && !self->votes ? "learner" : "follower";
}

std::string_view Driver::part_of(const MemberStatus& member) const {
  const auto& servers = raft_->configuration_at(raft_->commit_index()).servers;
  const auto found = std::ranges::find(servers, member.address.to_string(), &raft::Server::address);
  if (found == servers.end()) return "none";
  return found->votes ? "voter" : "learner";
}

std::string_view Driver::state_of(const MemberStatus& member) const {
  if (member.hello && member.hello->server == raft_->self()) return "self";
  if (member.connected) return "connected";
  return member.problem.empty() ? std::string_view("connecting") : member.problem;
}

std::string_view Driver::warn_of_disputed_backup() const {
  constexpr std::string_view warning =
      "the members have different data, and it is unknown which is right, so this backup may hold "
      "the wrong data. Keep the directories of all members";
  if (!digests_->is_disputed() && !digests_->is_outvoted()) return {};
  env_.log.warn("A backup was requested, but {}", warning);
  return warning;
}

std::string second_group_warning(std::uint64_t founding_hosts, std::uint64_t voters,
                                 const Terms& terms) {
  if (!could_found_second_group(founding_hosts, voters)) return {};
  return fmt::format(
      "lists only {} of {} members in {}, and would create a second {} if {}; list all members "
      "there, and restart it",
      founding_hosts, voters, terms.hosts, terms.service,
      founding_hosts == 1 ? "it lost its disk" : "those lost their disks");
}

}  // namespace piccolo::consensus
