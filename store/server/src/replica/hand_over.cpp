// A leader that ends lets another member lead.

#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

constexpr Duration patience = std::chrono::milliseconds(500);
constexpr Duration pause = std::chrono::milliseconds(10);

}  // namespace

// It also waits for the election: its vote may be needed.
Task<void> Replica::hand_over() {
  if (raft_->role() != raft::Role::leader) co_return;
  const TimePoint end = saturating_add(env_.clock.now(), patience);
  while (env_.clock.now() < end) {
    const raft::ServerId next = successor();
    if (next == 0) co_return;
    if (raft_->role() == raft::Role::leader) {
      events_.try_send(raft::TransferLeadership{next});
    } else if (raft_->leader() != 0) {
      co_return;
    }
    const auto slept = co_await env_.clock.sleep_for(pause);
    if (!slept) co_return;
  }
}

// The connected voter that has the most entries, or 0.
raft::ServerId Replica::successor() const {
  raft::ServerId best = 0;
  for (const MemberStatus& member : links_->members()) {
    if (!member.connected || !member.hello || member.hello->health.is_outvoted) continue;
    const raft::ServerId id = member.hello->server;
    if (id == raft_->self() || !raft_->configuration().has_voter(id)) continue;
    if (best == 0 || raft_->match_of(id) > raft_->match_of(best)) best = id;
  }
  return best;
}

}  // namespace piccolo::store
