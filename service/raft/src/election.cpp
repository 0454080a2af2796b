// Section 5.2: leader election. Thesis, 9.6: pre-vote. Thesis, 6.2: a leader without a majority
// steps down.

#include <algorithm>
#include <iterator>

#include "piccolo/node/raft/raft.hpp"

namespace piccolo::raft {

void Raft::on(const LeaderTimeout&) {
  if (role_ != Role::leader) {
    leader_ = 0;
    return;
  }
  const bool is_followed = majority([](const Progress& other) { return other.is_heard; });
  for (auto& [server, progress] : others_) progress.is_heard = false;
  transfer_to_ = 0;
  if (!is_followed) become_follower(term(), 0);
}

void Raft::on(const Receiving& event) {
  if (role_ == Role::leader) {
    const auto other = others_.find(event.from);
    if (other != others_.end()) other->second.is_heard = true;
  } else if (leader_ != 0 && event.from == leader_) {
    actions_.restart_timers = true;
    send(leader_, term(), AppendEntriesReply{true, 0, 0, {}, 0});  // confirms no entry and no read
  }
}

void Raft::on(const ElectionTimeout&) {
  if (role_ != Role::leader && may_lead()) ask_for_votes(true, false);
}

// Thesis, 4.2.2: a server that is being removed may be the only one that can win.
bool Raft::may_lead() const {
  const auto committed = std::prev(configurations_.upper_bound(commit_));
  return std::any_of(committed, configurations_.end(),
                     [this](const auto& known) { return known.second.has_voter(self_); });
}

void Raft::ask_for_votes(bool is_pre_vote, bool is_transfer) {
  role_ = is_pre_vote ? Role::pre_candidate : Role::candidate;
  leader_ = 0;
  if (!is_pre_vote) set_vote({term() + 1, self_});
  actions_.restart_timers = true;
  votes_.clear();
  const Term proposed = is_pre_vote ? term() + 1 : term();
  for (const Server& server : configuration().servers) {
    if (server.id == self_ || !server.votes) continue;
    send(server.id, proposed, RequestVote{log_.last(), is_pre_vote, is_transfer});
  }
  count_vote(self_);
}

void Raft::receive(const Message& from, const RequestVote& request) {
  const bool may_vote =
      from.term >= term() &&
      (request.is_pre_vote ? leader_ == 0 && from.term > term()
                           : vote_.voted_for == 0 || vote_.voted_for == from.from);
  // Section 5.4.1: only a server with all committed entries can win.
  const Position own = log_.last();
  const Position other = request.last_log;
  const bool is_up_to_date =
      other.term > own.term || (other.term == own.term && other.index >= own.index);
  const bool granted = may_vote && is_up_to_date;
  if (granted && !request.is_pre_vote) {
    if (vote_.voted_for == 0) set_vote({term(), from.from});
    actions_.restart_timers = true;
  }
  const Term answered = granted ? from.term : term();
  send(from.from, answered, RequestVoteReply{request.is_pre_vote, granted});
  // The candidate's log has promoted this learner, which has a later entry. Then no voter may be
  // able to win. The learner can, and steps down when its first entry is committed.
  const bool blocks = request.is_pre_vote && may_vote && !is_up_to_date;
  if (blocks && configuration().find(self_) != nullptr && !may_lead()) ask_for_votes(true, false);
}

void Raft::receive(const Message& from, const RequestVoteReply& reply) {
  const bool is_pre_vote = role_ == Role::pre_candidate;
  if (!is_pre_vote && role_ != Role::candidate) return;
  if (!reply.granted || reply.is_pre_vote != is_pre_vote) return;
  if (from.term == term() + (is_pre_vote ? 1 : 0)) count_vote(from.from);
}

void Raft::receive(const Message& from, const TimeoutNow&) {
  if (from.term != term() || role_ == Role::leader || !may_lead()) return;
  ask_for_votes(false, true);
}

void Raft::count_vote(ServerId from) {
  votes_.insert(from);
  std::size_t votes = 0;
  for (const ServerId voter : votes_) votes += configuration().has_voter(voter) ? 1U : 0U;
  if (votes < configuration().majority()) return;
  if (role_ == Role::pre_candidate) {
    ask_for_votes(false, false);
  } else {
    become_leader();
  }
}

void Raft::become_leader() {
  role_ = Role::leader;
  leader_ = self_;
  transfer_to_ = 0;
  round_ = 0;
  others_.clear();
  track_servers();
  actions_.restart_timers = true;
  // Section 8: only with an entry of its own term does it know which entries are committed.
  append({term(), Entry::Kind::no_op, std::make_shared<const std::string>()});
  own_first_ = log_.last_index();
  replicate();
}

}  // namespace piccolo::raft
