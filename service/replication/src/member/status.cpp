// What a member tells operators about itself and its group.

#include "piccolo/replication/status.hpp"

#include <fmt/format.h>

#include "member/replica.hpp"
#include "piccolo/consensus/detail/second_group.hpp"

namespace piccolo::replication::detail {

std::string_view Replica::problem() const {
  const raft::Raft& raft = driver_.raft();
  if (has_stopped_) return "it has stopped";
  if (driver_.membership().was_removed()) return "it was removed from the group";
  if (driver_.digests().is_outvoted()) return "its state differs from that of the majority";
  if (driver_.files().is_repairing()) return "it is repairing its damaged files";
  if (driver_.membership().is_fresh())
    return "it is waiting for all members to start, or to be added";
  if (raft.leader() == 0) return "it has no leader";
  if (!raft.configuration().has_voter(raft.self())) return "it does not vote yet";
  if (driver_.health().is_behind()) return "it is still loading or applying commands";
  return driver_.health().can_write() ? "" : "its disk is full";
}

// As the leader sees it. So one question to the leader covers the whole group.
std::string Replica::problem_of(const consensus::MemberStatus& member) const {
  const raft::Configuration& members = driver_.raft().configuration();
  if (!driver_.is_leader() || !member.connected) return {};
  const consensus::Hello& hello = *member.hello;
  if (hello.server == driver_.raft().self() || members.find(hello.server) == nullptr) return {};
  if (hello.health.is_outvoted) return "has another state than the majority";
  if (hello.health.is_behind || driver_.health().lacks_entries(hello.server))
    return "is far behind; do not stop another member yet";
  return consensus::second_group_warning(hello.health.founding_hosts, members.voters(),
                                         driver_.settings().terms);
}

std::string Replica::held_back() const {
  const consensus::Abilities& abilities = driver_.abilities();
  const auto address_of = [this](raft::ServerId id) { return driver_.membership().address_of(id); };
  const bool is_format_old = driver_.format_to_write() < type_->format;
  if (driver_.membership().is_fresh()) return {};
  if (!is_format_old && driver_.version_to_write() >= type_->version) return {};
  if (driver_.are_versions_held())
    return fmt::format("{} runs with --hold-versions", address_of(abilities.holder()));
  const raft::ServerId oldest =
      is_format_old ? abilities.member_of_oldest_format() : abilities.oldest_member();
  return fmt::format("{} {}", address_of(oldest),
                     !abilities.has_announced(oldest) ? "has not been heard from"
                     : is_format_old                  ? "was built with an earlier Piccolo"
                                     : "has an earlier version of the state machine");
}

Status Replica::status() const {
  const raft::Raft& raft = driver_.raft();
  Status status;
  status.role = driver_.role();
  if (raft.leader() != 0) status.leader = driver_.membership().address_of(raft.leader());
  status.problem = problem();
  status.term = raft.term();
  status.leader_changes = driver_.event_log().leader_changes();
  status.commit_index = raft.commit_index();
  status.applied_index = driver_.progress().applied;
  if (machine() != nullptr) {
    status.commands = state_->commands();
    status.sessions = state_->sessions().size();
  }
  status.snapshot_bytes = driver_.snapshots().bytes();
  status.version = versions_.data;
  status.format = versions_.format;
  status.group = driver_.files().cluster();
  status.watches = watches_.size();
  status.are_timers_stopped = are_timers_stopped();
  status.held_back = held_back();
  status.warning =
      consensus::second_group_warning(driver_.membership().founding_hosts(),
                                      raft.configuration().voters(), driver_.settings().terms);
  status.has_diverged = driver_.digests().differs();
  for (const consensus::MemberStatus& member : driver_.links().members()) {
    status.members.push_back({member.address.to_string(), std::string(driver_.part_of(member)),
                              std::string(driver_.state_of(member)),
                              member.hello ? member.hello->data_version : 0,
                              member.hello ? member.hello->format : 0, problem_of(member)});
  }
  return status;
}

}  // namespace piccolo::replication::detail
