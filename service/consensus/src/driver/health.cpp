#include "piccolo/consensus/detail/health.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace piccolo::consensus {
namespace {

bool can_lead(const MemberHealth& health) noexcept {
  return !health.is_outvoted && !health.is_behind;
}

}  // namespace

Health::Health(const Parts& parts, MemberHealth announced, Membership& membership,
               Abilities& abilities, DigestCheck& digests, const Snapshots& snapshots)
    : env_(parts.env),
      settings_(parts.settings),
      files_(parts.files),
      raft_(parts.raft),
      links_(parts.links),
      steps_(parts.steps),
      machine_(parts.machine),
      progress_(parts.progress),
      membership_(membership),
      abilities_(abilities),
      digests_(digests),
      snapshots_(snapshots),
      health_(std::move(announced)),
      logged_at_start_(raft_.log().last_index()) {}

// A member that has been without a leader can have missed any number of entries.
void Health::heard_of_commit(raft::Index index) noexcept {
  committed_ = std::max(committed_, index);
  if (raft_.leader() == 0) to_apply_ = std::max(to_apply_, index);
}

bool Health::review_if_due() {
  const TimePoint now = env_.clock.now();
  const raft::Term leads = raft_.role() == raft::Role::leader ? raft_.term() : 0;
  const bool is_due = now >= next_review_;
  if (is_due) next_review_ = saturating_add(now, 2 * settings_.heartbeat);
  logged_at_start_ = std::min(logged_at_start_, raft_.log().last_index());
  const bool has_caught_up = health_.is_behind && !is_behind();
  if (is_due || has_caught_up || health_.can_write != can_write() || health_.leads != leads)
    review();
  return is_due;
}

void Health::review() {
  abilities_.review();
  digests_.review();
  const TimePoint now = env_.clock.now();
  const bool with_digest = now >= next_digest_;
  if (with_digest) {
    next_digest_ = saturating_add(now, settings_.leader_timeout);
    review_progress();
    health_.founding_hosts = membership_.founding_hosts();
  }
  health_.is_behind = is_behind();
  digests_.describe(health_, with_digest);
  health_.used_version = files_.data_version();
  health_.used_format = files_.format();
  // Equal disks fill up together. So the others get the time to say so.
  if (health_.can_write && !can_write())
    no_step_down_before_ = saturating_add(now, 2 * settings_.heartbeat);
  health_.can_write = can_write();
  health_.leads = raft_.role() == raft::Role::leader ? raft_.term() : 0;
  review_contention(now);
  membership_.announce(health_);
  is_majority_full_ = false;
  if (health_.leads != 0) review_leadership();
}

// The leader's heartbeats can wait behind many entries, but its hello comes on both connections.
void Health::review_progress() {
  committed_ = std::max(committed_, raft_.commit_index());
  if (const Hello* const leader = links_.hello_of(raft_.leader()))
    committed_ = std::max(committed_, leader->health.applied.index);
  long_committed_ = std::exchange(committed_at_last_digest_, committed_);
  if (!machine_.is_pausing() || raft_.commit_index() < long_committed_)
    to_apply_ = std::max(to_apply_, long_committed_);
}

void Health::report_contention(Contention here) {
  contention_here_ = here;
  contention_until_ = saturating_add(env_.clock.now(), std::chrono::milliseconds(500));
}

void Health::review_contention(TimePoint now) {
  health_.contention = now < contention_until_ ? contention_here_ : Contention::none;
  contention_elsewhere_ = Contention::none;
  for (const raft::Server& server : raft_.configuration().servers) {
    const Hello* const hello = links_.hello_of(server.id);
    if (server.id == raft_.self() || hello == nullptr) continue;
    contention_elsewhere_ = std::max(contention_elsewhere_, hello->health.contention);
  }
}

bool Health::can_write() const {
  return !files_.is_full() && !(snapshots_.has_failed() && snapshots_.is_log_too_long());
}

// Others have committed entries that the disk of this member does not finish.
bool Health::is_disk_stalled() {
  const TimePoint now = env_.clock.now();
  const raft::Index durable = files_.durable().index;
  if (durable != disk_progress_.index || durable >= raft_.commit_index())
    disk_progress_ = {durable, now};
  return now - disk_progress_.at > 2 * settings_.leader_timeout;
}

void Health::review_leadership() {
  const raft::Configuration& members = raft_.configuration();
  std::vector<raft::ServerId> successors;
  std::size_t writers = 0;  // other voters
  bool is_any_full = !can_write();
  for (const raft::Server& server : members.servers) {
    const Hello* const hello = links_.hello_of(server.id);
    if (server.id == raft_.self() || !server.votes || hello == nullptr) continue;
    is_any_full = is_any_full || !hello->health.can_write;
    if (!hello->health.can_write) continue;
    ++writers;
    const bool has_log = raft_.match_of(server.id) >= raft_.commit_index();
    if (has_log && can_lead(hello->health)) successors.push_back(server.id);
  }
  const std::size_t own = can_write() && members.has_voter(raft_.self()) ? 1 : 0;
  is_majority_full_ = is_any_full && writers + own < members.majority();

  const bool is_stalled = is_disk_stalled();
  const char* reason = nullptr;
  // If too few others can write, another leader would not help, and would hand over again.
  if (writers >= members.majority() && is_stalled) reason = "its disk does not respond";
  if (writers >= members.majority() && !can_write()) reason = "its disk is full";
  if (digests_.is_outvoted()) reason = "its data differs from that of the majority";
  const TimePoint now = env_.clock.now();
  if (reason == nullptr || successors.empty() || now < no_step_down_before_) return;
  no_step_down_before_ = saturating_add(now, settings_.leader_timeout);
  const LogLevel level = stepping_down_.count(now);
  // In turns, because one of them may fail to begin its election.
  const raft::ServerId next = successors[stepping_down_.times() % successors.size()];
  env_.probes.reached("leader cannot write");
  env_.log.log(level, "This node asks [{}] to lead, because {}", membership_.address_of(next),
               reason);
  steps_.post(raft::TransferLeadership{next});
}

raft::ServerId Health::successor() const {
  raft::ServerId best = 0;
  for (const MemberStatus& member : links_.members()) {
    if (!member.connected || !member.hello || !can_lead(member.hello->health)) continue;
    const raft::ServerId id = member.hello->server;
    if (id == raft_.self() || !raft_.configuration().has_voter(id)) continue;
    if (best == 0 || raft_.match_of(id) > raft_.match_of(best)) best = id;
  }
  return best;
}

}  // namespace piccolo::consensus
