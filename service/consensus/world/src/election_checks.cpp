// Terms, votes and roles.

#include <algorithm>
#include <utility>

#include "piccolo/consensus/world/member_checks.hpp"

namespace piccolo::sim {

void MemberChecks::check_term(const Step& step) {
  const raft::Vote& vote = raft_->vote();
  require(vote == before_.vote || step.actions.vote == vote, "promises",
          "changes its vote without storing it");
  const auto* const request = step.got<raft::RequestVote>();
  const auto* const reply = step.got<raft::RequestVoteReply>();
  // Neither a pre-vote nor a server that does not hear the leader may disturb the others.
  const bool is_harmless =
      (request != nullptr &&
       (request->is_pre_vote || (!request->is_transfer && before_.leader != 0))) ||
      (reply != nullptr && reply->is_pre_vote && reply->granted);
  raft::Term term = before_.vote.term;
  if (step.message != nullptr && !is_harmless) term = std::max(term, step.message->term);
  if (vote.term == term) {
    require(has_same_term() || raft_->role() == raft::Role::follower, "elections",
            "keeps its role in the newer term {}", term);
    return;
  }
  require(vote.term == term + 1 && vote.voted_for == id(), "elections", "has term {} instead of {}",
          vote.term, term);
  const bool is_asked = step.got<raft::TimeoutNow>() != nullptr && step.message->term == term;
  const bool is_new_attempt = step.is<raft::ElectionTimeout>() != nullptr;
  const bool has_pre_votes = most_voters(last_->members(), [&](raft::ServerId server) {
    return server == id() || (!is_new_attempt && before_.role == raft::Role::pre_candidate &&
                              knows_.votes.contains(server));
  });
  require(
      is_asked || has_pre_votes || (step.is<raft::Found>() != nullptr && step.actions.appended > 0),
      "elections", "begins the election of term {} without a majority of pre-votes", vote.term);
  knows_.votes.clear();
}

void MemberChecks::check_vote(const Step& step, const raft::RequestVote& request) {
  const raft::Message& message = *step.message;
  const raft::Vote& vote = before_.vote;
  const raft::Position own = last_->at;
  const bool is_up_to_date =
      std::pair(request.last_log.term, request.last_log.index) >= std::pair(own.term, own.index);
  const bool is_newer = message.term > vote.term && (before_.leader == 0 || request.is_transfer);
  const bool is_free = !request.is_pre_vote && message.term == vote.term &&
                       (vote.voted_for == 0 || vote.voted_for == message.from);
  const auto* const reply = step.sends_to<raft::RequestVoteReply>(message.from);
  const bool grants = reply != nullptr && reply->granted;
  const char* const what = request.is_pre_vote ? "pre-vote" : "vote";
  require(!grants || is_up_to_date, "elections",
          "grants its {} for term {} to a server with an older log", what, message.term);
  require(!grants || is_newer || is_free, "elections",
          "grants its {} for term {}, although it has voted, or has a leader", what, message.term);
  require(grants || !is_up_to_date || !(is_newer || is_free), "elections",
          "refuses its {} for term {} without a reason", what, message.term);
  require(reply == nullptr || reply->is_pre_vote == request.is_pre_vote, "elections",
          "confuses a vote and a pre-vote");
  require(!request.is_pre_vote || raft_->vote() == vote, "elections",
          "changes its vote for a pre-vote");
  if (request.is_pre_vote && is_newer && !is_up_to_date && !may_lead() &&
      last_->members().find(id()) != nullptr) {
    require(raft_->role() != raft::Role::follower, "elections",
            "is a learner that blocks an election, and does not begin its own");
    return;
  }
  require(step.actions.restart_timers == (grants && !request.is_pre_vote), "elections",
          "must delay its own election if, and only if, it grants a vote");
}

// A server that is being removed may be the only one that can win.
bool MemberChecks::may_lead() const {
  for (const LoggedEntry* entry = last_->configured;; entry = entry->previous->configured) {
    if (entry->parsed.has_voter(id())) return true;
    if (entry->at.index <= before_.commit) return false;
  }
}

void MemberChecks::check_campaign(const Step& step) {
  const bool is_asked =
      step.got<raft::TimeoutNow>() != nullptr && step.message->term >= before_.vote.term;
  if (was_leader() || (step.is<raft::ElectionTimeout>() == nullptr && !is_asked)) return;
  if (!may_lead()) {
    require(!step.actions.restart_timers, "elections", "asks for votes, but is not a voter");
    return;
  }
  require(raft_->role() != raft::Role::follower, "elections",
          "does not begin an election when it should");
  for (const raft::Server& server : last_->members().servers) {
    if (!server.votes || server.id == id()) continue;
    const auto* const request = step.sends_to<raft::RequestVote>(server.id);
    require(
        request != nullptr && request->is_transfer == is_asked && request->is_pre_vote != is_asked,
        "elections", "does not ask a voter in the right way");
  }
}

void MemberChecks::check_new_leader() {
  const raft::Term term = raft_->term();
  const bool has_votes = most_voters(last_->members(), [this](raft::ServerId server) {
    return server == id() ||
           (before_.role == raft::Role::candidate && knows_.votes.contains(server));
  });
  require(has_votes, "elections", "leads term {} without the votes of a majority", term);
  const LoggedEntry& committed = ledger_.committed_before(term);
  require(&ledger_.in_log_of(*last_, committed.at.index) == &committed, "replication",
          "leads term {}, but lacks the committed entry {}", term, committed.at.index);
}

void MemberChecks::check_follower(const Step& step) {
  const bool restarts = step.actions.restart_timers;
  if (step.is<raft::LeaderTimeout>() != nullptr && !was_leader()) {
    require(raft_->leader() == 0, "elections", "still follows a leader that is silent");
  } else if (const auto* const receiving = step.is<raft::Receiving>();
             receiving != nullptr && !was_leader()) {
    require(restarts == (before_.leader != 0 && receiving->from == before_.leader), "elections",
            "must delay its election if, and only if, a long message of the leader is arriving");
  }
  const auto* const entries = step.got<raft::AppendEntries>();
  if (entries == nullptr && step.got<raft::InstallSnapshot>() == nullptr) return;
  const raft::Message& message = *step.message;
  const auto* const reply = step.sends_to<raft::AppendEntriesReply>(message.from);
  if (message.term < before_.vote.term) {
    require(!restarts && last_ == before_.last && raft_->leader() == before_.leader &&
                raft_->commit_index() == before_.commit,
            "replication", "follows the leader of the old term {}", message.term);
    require(!step.actions.messages.empty(), "elections", "does not tell the leader of an old term");
    return;
  }
  require(restarts && raft_->role() == raft::Role::follower && raft_->leader() == message.from,
          "elections", "does not follow the leader of term {}", message.term);
  if (entries == nullptr) return;
  const raft::Position prev = entries->prev_log;
  const bool fits = ledger_.in_log_of(*before_.last, prev.index).at == prev;
  require(reply == nullptr || reply->success == fits, "replication",
          "gives a wrong answer about entry {} of term {}", prev.index, prev.term);
  require(reply != nullptr || (fits && !entries->entries.empty()), "replication",
          "does not answer its leader");
  require(!fits || last_->at.index >= prev.index + entries->entries.size(), "replication",
          "does not store the entries of its leader");
  // Reads wait for the first entry of a leader.
  const bool begins_term =
      std::ranges::count(entries->entries, raft::Entry::Kind::no_op, &raft::Entry::kind) > 0;
  require(
      entries->entries.empty() || begins_term || !files_->is_full() || before_.last->at.index == 0,
      "promises", "accepts entries, although its disk is full");
}

void MemberChecks::check_leader(const Step& step) {
  const raft::Configuration& members = last_->members();
  if (step.is<raft::LeaderTimeout>() != nullptr) {
    const bool is_followed = most_voters(members, [this](raft::ServerId server) {
      return server == id() || knows_.heard.contains(server);
    });
    require(is_followed || !is_leader(), "elections", "stays the leader without a majority");
    require(!is_followed || is_leader(), "elections", "steps down, although a majority answers");
    knows_.heard.clear();
    knows_.transfer_to = 0;
  }
  const auto* const transfer = step.is<raft::TransferLeadership>();
  if (transfer != nullptr && transfer->to != id() && members.has_voter(transfer->to))
    knows_.transfer_to = transfer->to;
  for (const raft::Server& server : members.servers) {
    if (server.id == id()) continue;
    require(step.is<raft::HeartbeatTimeout>() == nullptr ||
                step.sends_to<raft::AppendEntries>(server.id) != nullptr,
            "elections", "sends no heartbeat to {}", server.address);
    const raft::Index has = knows_.acknowledged[server.id];
    if (is_leader() && !server.votes && is_caught_up(has)) knows_.caught_up.insert(server.id);
    require(!is_leader() || raft_->match_of(server.id) <= has, "replication",
            "believes that {} has more entries than it has acknowledged", server.address);
    require(step.sends_to<raft::TimeoutNow>(server.id) == nullptr ||
                (server.id == knows_.transfer_to && has == last_->at.index),
            "elections", "hands over to {}, which lacks entries or was not chosen", server.address);
  }
  // A learner that has unblocked an election leads until its first entry is committed.
  const raft::Index commit = raft_->commit_index();
  const bool is_removed = !members.has_voter(id()) && last_->configured->at.index <= commit &&
                          raft_->log().at(commit).term == raft_->term();
  require(!is_removed || !is_leader(), "members",
          "stays the leader after its removal is committed");
  require(
      is_leader() || is_removed || !has_same_term() || step.is<raft::LeaderTimeout>() != nullptr,
      "elections", "steps down without a reason");
}

}  // namespace piccolo::sim
