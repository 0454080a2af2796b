#include "piccolo/node/raft/raft.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace piccolo::raft {

Raft::Raft(ServerId self, Stored stored, Limits limits)
    : self_(self),
      limits_(limits),
      vote_(stored.vote),
      snapshot_(std::move(stored.snapshot)),
      log_(std::move(stored.log)),
      durable_(log_.last_index()),
      commit_(snapshot_.last_included.index) {
  configurations_.emplace(commit_, snapshot_.configuration);
  for (Index index = commit_ + 1; index <= log_.last_index(); ++index) {
    const Entry& entry = log_[index];
    if (entry.kind != Entry::Kind::configuration) continue;
    configurations_.emplace(index, configuration_from(*entry.data).value_or(Configuration()));
  }
}

Actions Raft::step(const Event& event) {
  const Vote vote_before = vote_;
  const Index commit_before = commit_;
  std::visit([this](const auto& happened) { on(happened); }, event);
  log_.drop_through(std::min(drop_through_, log_.base().index + limits_.dropped_in_step));
  check_invariants(vote_before, commit_before);
  return std::exchange(actions_, Actions());
}

// Section 5.1: terms act as a logical clock.
void Raft::on(const Receive& event) {
  const Message& message = event.message;
  const auto* const request = std::get_if<RequestVote>(&message.body);
  const auto* const reply = std::get_if<RequestVoteReply>(&message.body);
  // The term of these is only proposed. A refusal has the term of its sender, so that a server with
  // the best log but an old term can win.
  const bool is_proposed = (request != nullptr && request->is_pre_vote) ||
                           (reply != nullptr && reply->is_pre_vote && reply->granted);
  // Section 6: while there is a leader, a server that does not hear it cannot disturb the others.
  if (request != nullptr && !request->is_transfer && leader_ != 0 && message.term > term()) return;
  if (message.term > term() && !is_proposed) become_follower(message.term, 0);
  std::visit([this, &message](const auto& body) { receive(message, body); }, message.body);
}

void Raft::on(const Durable& event) {
  // Otherwise, the entry was replaced meanwhile, and an event for the new one will come.
  if (!log_.contains(event.last) || event.last.index <= durable_) return;
  durable_ = event.last.index;
  if (role_ == Role::leader) {
    advance_commit();
  } else if (leader_ != 0) {
    acknowledge(answered_round_);
  }
}

void Raft::on(const SnapshotTaken& event) {
  if (event.last_included <= snapshot_.last_included.index || event.last_included > commit_) return;
  snapshot_ = {log_.at(event.last_included), configuration_at(event.last_included)};
  configurations_.erase(configurations_.begin(),
                        std::prev(configurations_.upper_bound(event.last_included)));
  drop_through_ = std::min(event.drop_through, event.last_included);
}

void Raft::become_follower(Term term, ServerId leader) {
  if (term > this->term()) set_vote({term, 0});
  if (leader != leader_ || role_ != Role::follower) verified_ = answered_round_ = 0;
  role_ = Role::follower;
  leader_ = leader;
  transfer_to_ = 0;
  refuse_read();
}

void Raft::set_vote(Vote vote) {
  vote_ = vote;
  actions_.vote = vote;
}

void Raft::append(Entry entry) {
  require(entry.term >= log_.last().term, "terms would decrease along the log");
  if (entry.kind == Entry::Kind::configuration) {
    configurations_.insert_or_assign(log_.last_index() + 1,
                                     configuration_from(*entry.data).value_or(Configuration()));
  }
  log_.append(std::move(entry));
  ++actions_.appended;
}

void Raft::drop_log_from(Index index) {
  require(index > commit_, "a committed entry would be dropped");
  require(role_ != Role::leader, "the leader would drop its own entries");
  log_.drop_from(index);
  configurations_.erase(configurations_.lower_bound(index), configurations_.end());
  durable_ = std::min(durable_, index - 1);
  actions_.drop_from = index;
}

void Raft::send(ServerId to, Term term, decltype(Message::body) body) {
  actions_.messages.push_back({self_, to, term, std::move(body)});
}

}  // namespace piccolo::raft
