// A leader that ends lets another member lead.

#include "piccolo/consensus/detail/driver.hpp"

namespace piccolo::consensus {
namespace {

constexpr Duration patience = std::chrono::milliseconds(500);
constexpr Duration pause = std::chrono::milliseconds(10);

}  // namespace

// It also waits for the election: its vote may be needed.
Task<void> Driver::hand_over() {
  if (raft_->role() != raft::Role::leader) co_return;
  const TimePoint end = saturating_add(env_.clock.now(), patience);
  while (env_.clock.now() < end) {
    const raft::ServerId next = health_->successor();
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

// A leader that has removed itself steps down when that is committed, and no longer knows then who
// has which entries. Returns 0 for any other member.
raft::ServerId Driver::heir_after_removal() const {
  const bool is_leaving = is_leader() && !raft_->configuration().has_voter(raft_->self());
  return is_leaving ? health_->successor() : 0;
}

}  // namespace piccolo::consensus
