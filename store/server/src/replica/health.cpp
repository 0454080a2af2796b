// Whether this member and the others can write, and what a leader does that cannot.

#include <algorithm>
#include <chrono>
#include <vector>

#include "replica/replica.hpp"

namespace piccolo::store {

// After each step. Steps follow each other at least as often as heartbeats or elections.
void Replica::review_if_due() {
  const TimePoint now = env_.clock.now();
  const raft::Term leads = raft_->role() == raft::Role::leader ? raft_->term() : 0;
  if (now >= next_review_) {
    next_review_ = saturating_add(now, 2 * config_.store.heartbeat);
    check_clocks();
  } else if (health_.can_write == can_write() && health_.leads == leads) {
    return;
  }
  review_health();
}

void Replica::review_health() {
  abilities_->review();
  digests_->review();
  const TimePoint now = env_.clock.now();
  const bool with_digest = now >= next_digest_;
  if (with_digest) next_digest_ = saturating_add(now, config_.store.leader_timeout);
  digests_->describe(health_, with_digest);
  health_.used_version = files_.data_version();
  // Equal disks fill up together. So the others get the time to say so.
  if (health_.can_write && !can_write())
    no_step_down_before_ = saturating_add(now, 2 * config_.store.heartbeat);
  health_.can_write = can_write();
  health_.leads = raft_->role() == raft::Role::leader ? raft_->term() : 0;
  review_contention(now);
  membership_->announce(health_);
  is_majority_full_ = false;
  if (health_.leads != 0) review_leadership();
}

void Replica::report_contention(Contention here) {
  contention_here_ = here;
  contention_until_ = saturating_add(env_.clock.now(), std::chrono::milliseconds(500));
}

void Replica::review_contention(TimePoint now) {
  health_.contention = now < contention_until_ ? contention_here_ : Contention::none;
  contention_elsewhere_ = Contention::none;
  for (const raft::Server& server : raft_->configuration().servers) {
    const Hello* const hello = links_->hello_of(server.id);
    if (server.id == raft_->self() || hello == nullptr) continue;
    contention_elsewhere_ = std::max(contention_elsewhere_, hello->health.contention);
  }
}

// The committed entries that no snapshot has replaced yet. A snapshot is due long before.
bool Replica::is_log_too_long() const {
  const raft::Index first = raft_->snapshot().last_included.index;
  return raft_->log().bytes(first, raft_->commit_index()) >
         2 * snapshot_interval() + raft::Limits().in_flight_bytes;
}

bool Replica::can_write() const {
  return !files_.is_full() && !(has_snapshot_failed_ && is_log_too_long());
}

// Others have committed entries that the disk of this member does not finish.
bool Replica::is_disk_stalled() {
  const TimePoint now = env_.clock.now();
  const raft::Index durable = files_.durable().index;
  if (durable != disk_progress_.index || durable >= raft_->commit_index())
    disk_progress_ = {durable, now};
  return now - disk_progress_.at > 2 * config_.store.leader_timeout;
}

void Replica::review_leadership() {
  const raft::Configuration& members = raft_->configuration();
  std::vector<raft::ServerId> successors;
  std::size_t writers = 0;  // other voters
  bool is_any_full = !can_write();
  for (const raft::Server& server : members.servers) {
    const Hello* const hello = links_->hello_of(server.id);
    if (server.id == raft_->self() || !server.votes || hello == nullptr) continue;
    is_any_full = is_any_full || !hello->health.can_write;
    if (!hello->health.can_write) continue;
    ++writers;
    const bool has_log = raft_->match_of(server.id) >= raft_->commit_index();
    if (has_log && !hello->health.is_outvoted) successors.push_back(server.id);
  }
  const std::size_t own = can_write() && members.has_voter(raft_->self()) ? 1 : 0;
  is_majority_full_ = is_any_full && writers + own < members.majority();

  const bool is_stalled = is_disk_stalled();
  const char* reason = nullptr;
  // If too few others can write, another leader would not help, and would hand over again.
  if (writers >= members.majority() && is_stalled) reason = "its disk does not respond";
  if (writers >= members.majority() && !can_write()) reason = "its disk is full";
  if (digests_->is_outvoted()) reason = "its data differs from that of the majority";
  const TimePoint now = env_.clock.now();
  if (reason == nullptr || successors.empty() || now < no_step_down_before_) return;
  no_step_down_before_ = saturating_add(now, config_.store.leader_timeout);
  const LogLevel level = stepping_down_.count(now);
  // In turns, because one of them may fail to begin its election.
  const raft::ServerId next = successors[stepping_down_.times() % successors.size()];
  env_.probes.reached("leader cannot write");
  env_.log.log(level, "This node asks [{}] to lead, because {}", membership_->address_of(next),
               reason);
  events_.try_send(raft::TransferLeadership{next});
}

// While a vote waits for the disk, the core takes no step and learns of no leader. But commands can
// go to a member that says it leads.
raft::ServerId Replica::leader_for_commands() const {
  if (!is_writing_vote_ || raft_->leader() != 0) return raft_->leader();
  for (const raft::Server& server : raft_->configuration().servers) {
    const Hello* const hello = links_->hello_of(server.id);
    if (server.id != raft_->self() && hello != nullptr && hello->health.leads >= raft_->term())
      return server.id;
  }
  return 0;
}

}  // namespace piccolo::store
