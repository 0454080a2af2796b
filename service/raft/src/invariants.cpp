// What must hold after each step, whatever the events were.

#include <stdexcept>
#include <string>

#include "piccolo/node/raft/raft.hpp"

namespace piccolo::raft {

void Raft::broken(const char* invariant) const {
  throw std::logic_error("consensus: " + std::string(invariant) + " (term " +
                         std::to_string(term()) + ", commit index " + std::to_string(commit_) +
                         ", last index " + std::to_string(log_.last_index()) + ")");
}

void Raft::check_invariants(Vote vote_before, Index commit_before) const {
  const Index last = log_.last_index();
  const Index in_snapshot = snapshot_.last_included.index;
  require(term() >= vote_before.term, "the term has decreased");
  require(term() > vote_before.term || vote_before.voted_for == 0 || vote_ == vote_before,
          "the vote has changed within a term");
  require(commit_ >= commit_before, "the commit index has decreased");
  require(commit_ <= last, "the commit index is past the end of the log");
  require(durable_ <= last, "the durable index is past the end of the log");
  require(in_snapshot <= commit_, "the snapshot has entries that are not committed");
  require(log_.base().index <= in_snapshot, "entries were dropped that no snapshot has");
  require(!configurations_.empty() && configurations_.begin()->first <= in_snapshot,
          "the configuration of the snapshot is missing");
  require(configurations_.rbegin()->first <= last, "the configuration is not in the log");
  require((role_ == Role::leader) == (leader_ == self_), "the role contradicts the known leader");
  if (role_ != Role::leader) return;
  require(vote_.voted_for == self_, "the leader has not voted for itself");
  require(log_.last().term == term(), "the leader's last entry is from another term");
  for (const auto& [server, progress] : others_) {
    require(progress.match < progress.next && progress.next <= last + 1,
            "the leader's indexes of a follower are out of order");
  }
}

}  // namespace piccolo::raft
