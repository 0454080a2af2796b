#include "cluster/member_change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/node/store/resp.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

constexpr Duration pause = std::chrono::milliseconds(100);
constexpr Duration reply_patience = std::chrono::seconds(2);
// A new node that the leader cannot reach for this time does not run, or is the wrong one.
constexpr Duration join_patience = std::chrono::seconds(5);

bool is_member(const NodeInfo& leader, const std::string& address) {
  const MemberInfo* const known = leader.find(address);
  return known != nullptr && known->part != "none";
}

// A new store has none until its first entry is committed.
std::string members_of(const NodeInfo& leader) {
  std::string members;
  for (const MemberInfo& member : leader.members) {
    if (is_member(leader, member.address))
      members += (members.empty() ? "" : ", ") + member.address;
  }
  return members;
}

// Problems with versions and TLS already say what to do.
std::string explain_refusal(const MemberInfo* member) {
  std::string state = member == nullptr ? "no answer" : printable(member->state, 200);
  if (state.contains("; upgrade ")) return "it " + state;
  if (state.contains("; ")) return state;
  if (state == "damaged_data") state = "it is not using the peer protocol";
  return state +
         "; start it with an empty directory and with all members in `hosts`, and give its peer "
         "address (`bind_port`)";
}

// It has not applied the latest change of the members. False if it cannot be asked.
bool is_loading(const std::vector<StatusRow>& rows, const std::string& member,
                const NodeInfo& leader) {
  const auto row = std::ranges::find(rows, member, &StatusRow::address);
  return row != rows.end() && row->info && row->info->applied_index < leader.configuration_index;
}

// The leader has met the new node, and so knows its `hosts`, but has not added it so far.
bool is_waiting(const NodeInfo& leader, const std::string& member) {
  const MemberInfo* const known = leader.find(member);
  return known != nullptr && known->state == "connected" && known->part == "none";
}

// Another member that can lead.
std::string successor(const NodeInfo& leader) {
  const MemberInfo* best = nullptr;
  for (const MemberInfo& member : leader.members) {
    if (member.state != "connected" || member.part != "voter") continue;
    if (best == nullptr || member.match_index > best->match_index) best = &member;
  }
  return best == nullptr ? std::string() : best->address;
}

}  // namespace

MemberChange::MemberChange(StoreAccess access, MemberAction action, const HostPort& member,
                           Duration patience)
    : access_(std::move(access)),
      action_(action),
      member_(member.to_string()),
      patience_(patience) {}

Task<void> MemberChange::run(Env& env) {
  const TimePoint end = saturating_add(env.clock.now(), patience_);
  // A wrong port also closes each connection.
  const TimePoint first_answer_by = std::min(end, env.clock.now() + std::chrono::seconds(15));
  for (bool has_answer = false;;) {
    std::vector<StatusRow> rows = rows_of(access_.nodes);
    co_await ask_cluster(env, access_.login, &rows);
    remember_nodes(rows, access_.nodes);
    has_answer = has_answer || std::ranges::any_of(
                                   rows, [](const StatusRow& row) { return row.info.has_value(); });
    const StatusRow* const leader = leader_of(rows);
    if (leader != nullptr && !members_of(*leader->info).empty()) {
      is_complete_ = is_done(*leader->info);
      if (!has_sent_) check(*leader->info);
      if (action_ == MemberAction::add && is_loading(rows, member_, *leader->info))
        is_complete_ = false;
      if (is_complete_) {
        result_ = progress(leader);
        co_return;
      }
      const bool may_be_refused =
          action_ == MemberAction::add && is_waiting(*leader->info, member_);
      if (asked_in_ != leader->info->term || may_be_refused) co_await ask_leader(env, leader);
    } else if (!has_answer && (env.clock.now() >= first_answer_by ||
                               std::ranges::none_of(rows, &StatusRow::may_answer_later))) {
      throw sim::UsageError(fmt::format(
          "no node answers at {}: {}; use the client address of a running node",
          access_.nodes.front(), printable(rows.front().problem, problem_characters_max)));
    }
    const bool is_hopeless = leader != nullptr && cannot_join(env, *leader->info);
    if (is_hopeless || env.clock.now() >= end) co_return co_await give_up(env, leader);
    const auto slept = co_await env.clock.sleep_for(pause);
    if (!slept) co_return;
  }
}

// What cannot become true by waiting.
void MemberChange::check(const NodeInfo& leader) const {
  // A removal also undoes an addition that is not complete.
  const bool is_known = action_ == MemberAction::remove ? leader.find(member_) != nullptr
                                                        : is_member(leader, member_);
  if (action_ == MemberAction::add) {
    if (is_complete_) throw sim::UsageError(fmt::format("{} is a member already", member_));
    return;
  }
  if (!is_known) {
    throw sim::UsageError(fmt::format("{} is not a member; the members are {}", member_,
                                      printable(members_of(leader))));
  }
  if (action_ == MemberAction::remove && leader.members.size() == 1) {
    throw sim::UsageError(fmt::format(
        "{} is the last member, and cannot be removed; to shut down the store, stop the node",
        member_));
  }
}

bool MemberChange::is_done(const NodeInfo& leader) const {
  const MemberInfo* const known = leader.find(member_);
  switch (action_) {
    case MemberAction::add:
      return known != nullptr && known->part == "voter";
    case MemberAction::remove:
      return known == nullptr && leader.configuration_index <= leader.commit_index;
    case MemberAction::lead:
      break;
  }
  return leader.leader == member_;
}

Task<std::string> MemberChange::send(Env& env, HostPort leader, std::string action,
                                     std::string member) const {
  std::string request;
  store::append_request(request, {"MEMBER", action, member});
  const auto reply =
      co_await call_node(env, std::move(leader), access_.login, std::move(request), reply_patience);
  if (!reply) co_return error_name(reply.error());
  co_return reply->type == store::ReplyValue::Type::error ? reply->text : std::string();
}

Task<void> MemberChange::ask_leader(Env& env, const StatusRow* leader) {
  const HostPort at = *leader->clients;
  std::string action = "ADD";
  std::string member = member_;
  if (action_ == MemberAction::remove) action = "REMOVE";
  if (action_ == MemberAction::lead) action = "LEAD";
  // A leader that removes itself leaves the others without one for a while.
  const std::string next = successor(*leader->info);
  const bool leads_itself = action_ == MemberAction::remove && leader->address == member_;
  if (leads_itself && !next.empty()) {
    action = "LEAD";
    member = next;
  }
  has_sent_ = true;
  const std::string problem = co_await send(env, at, std::move(action), std::move(member));
  if (problem.starts_with("NOMAJORITY")) {
    throw sim::UsageError(
        fmt::format("without {}, the store would have no majority; first start or remove the "
                    "members that are down",
                    member_));
  }
  if (constexpr std::string_view code = "SECONDSTORE "; problem.starts_with(code)) {
    throw sim::UsageError(
        fmt::format("{} was not added: {}", member_, printable(problem.substr(code.size()), 1000)));
  }
  // Otherwise, the next round finds out what has become of it.
  if (!problem.empty()) co_return;
  // A leader gives up a transfer after a while.
  if (action_ != MemberAction::lead && !leads_itself) asked_in_ = leader->info->term;
  asked_at_ = env.clock.now();
}

bool MemberChange::cannot_join(const Env& env, const NodeInfo& leader) const {
  if (action_ != MemberAction::add || !asked_in_ || is_member(leader, member_)) return false;
  const MemberInfo* const known = leader.find(member_);
  return known != nullptr && known->state != "connected" &&
         env.clock.now() - asked_at_ >= join_patience;
}

// A server that has not joined would be added whenever it starts.
Task<void> MemberChange::give_up(Env& env, const StatusRow* leader) {
  result_ = progress(leader);
  if (action_ != MemberAction::add || leader == nullptr || is_member(*leader->info, member_))
    co_return;
  const HostPort at = *leader->clients;
  const std::string problem = co_await send(env, at, "REMOVE", member_);
  if (!problem.empty())
    result_ += fmt::format("; the leader is still trying to add it: {}", printable(problem));
}

std::string MemberChange::progress(const StatusRow* leader) const {
  if (leader == nullptr) return "the store has no leader; see `piccolo status`";
  const MemberInfo* const known = leader->info->find(member_);
  switch (action_) {
    case MemberAction::add:
      if (is_complete_) return fmt::format("{} is a member", member_);
      if (known != nullptr && known->part == "voter")
        return fmt::format("{} votes, but is still loading its data; see `piccolo status`",
                           member_);
      if (known != nullptr && known->part == "learner") {
        return fmt::format(
            "{} is still catching up, and has {} of {} changes; it will become a voter "
            "automatically",
            member_, known->match_index, leader->info->last_index);
      }
      return fmt::format("{} was not added: {}", member_, explain_refusal(known));
    case MemberAction::remove:
      if (is_complete_) return fmt::format("{} is no longer a member; stop it", member_);
      return fmt::format(
          "{} is still a member: a majority must store the change; see `piccolo status`", member_);
    case MemberAction::lead:
      break;
  }
  if (is_complete_) return fmt::format("{} is the leader", member_);
  return fmt::format(
      "{} is still the leader; {} must be running and caught up; see `piccolo status`",
      leader->address, member_);
}

}  // namespace piccolo::cli
