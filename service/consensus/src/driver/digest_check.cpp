#include "piccolo/consensus/detail/digest_check.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

namespace piccolo::consensus {
namespace {

// A member that is further behind compares the digests itself, when it has caught up.
constexpr std::size_t recent_digests_max = 4096;

}  // namespace

DigestCheck::DigestCheck(const Parts& parts, const Membership& membership)
    : env_(parts.env),
      settings_(parts.settings),
      observer_(parts.observer),
      raft_(parts.raft),
      links_(parts.links),
      machine_(parts.machine),
      membership_(membership),
      standing_(parts.files.standing()),
      acquittal_from_(standing_.is_outvoted ? parts.raft.log().last_index() : 0) {
  if (standing_.is_outvoted)
    env_.log.warn(
        "The data of this member has differed from that of the majority. It does not "
        "lead until a comparison shows that they agree");
}

void DigestCheck::loaded() {
  recent_.clear();
  others_.clear();
  current_from_.reset();
  if (std::exchange(is_being_replaced_, false)) standing_.is_outvoted = false;
}

void DigestCheck::applied(raft::Position at, std::uint64_t digest) {
  if (!recent_.empty() && recent_.back().at.index + 1 != at.index) recent_.clear();
  if (recent_.size() == recent_digests_max) recent_.pop_front();
  recent_.push_back({at, digest});
  if (!current_from_ && machine_.is_digest_current()) current_from_ = at.index;
  for (auto& [server, other] : others_) {
    if (!other.ahead || other.ahead->at.index > at.index) continue;
    const Digest theirs = *other.ahead;
    other.ahead.reset();
    compare(server, other, theirs);
  }
}

void DigestCheck::review() {
  const raft::Configuration& members = raft_.configuration();
  std::erase_if(others_, [&members](const auto& other) { return !members.find(other.first); });
  for (const raft::Server& server : members.servers) {
    const Hello* const hello = links_.hello_of(server.id);
    if (server.id != raft_.self() && hello != nullptr && !recent_.empty()) hear(server.id, *hello);
  }
  judge();
  explain_dispute();
}

void DigestCheck::hear(raft::ServerId server, const Hello& hello) {
  if (!settings_.digests_are_portable && hello.data_version != settings_.version) {
    others_.erase(server);
    return;
  }
  const MemberHealth& health = hello.health;
  Other& other = others_[server];
  other.same_data = health.same_data;
  other.is_outvoted = health.is_outvoted;
  const bool is_doubted = (health.is_copy || health.is_outvoted) && !health.is_behind;
  if (is_doubted && other.doubted_instance != hello.instance) ++doubts_;
  other.doubted_instance = is_doubted ? hello.instance : 0;
  const Digest theirs{health.applied, health.digest, health.is_copy};
  if (theirs.at.index <= recent_.back().at.index) {
    compare(server, other, theirs);
  } else if (!other.ahead) {
    other.ahead = theirs;  // if it were replaced, a member that stays behind would never compare
  }
}

void DigestCheck::judge() {
  if (is_being_replaced_) return;
  if (standing_.is_copy && is_confirmed()) standing_.is_copy = false;
  if (standing_.is_outvoted && has_majority_for()) {
    standing_.is_outvoted = false;
    env_.log.info("The data of this member agrees with that of the majority again");
  } else if (!standing_.is_outvoted && has_majority_against()) {
    standing_.is_outvoted = true;
    env_.log.error(
        "The data of this member differs from that of the majority. It no longer leads. Stop it, "
        "keep its directory for a bug report, and start it with an empty one");
    if (observer_ != nullptr) observer_->outvoted();
  }
}

void DigestCheck::compare(raft::ServerId server, Other& other, const Digest& theirs) {
  const raft::Index index = theirs.at.index;
  if (index == 0 || index < other.compared || index < recent_.front().at.index) return;
  other.compared = index;
  other.is_copy = theirs.is_of_copy;
  const Digest& own = recent_[index - recent_.front().at.index];
  const bool is_same = own.at == theirs.at && own.value == theirs.value;
  const Verdict before = std::exchange(other.verdict, is_same ? Verdict::same : Verdict::differs);
  if (is_same && before == Verdict::differs) {
    env_.log.info("[{}] has the same data as this member again, after entry {}",
                  membership_.address_of(server), index);
  } else if (!is_same && before != Verdict::differs) {
    env_.log.error(
        "[{}] has diverged from this member after entry {}: digest {:016x}, here {:016x}",
        membership_.address_of(server), index, theirs.value, own.value);
    if (observer_ != nullptr) observer_->data_differs(server, own.at);
  }
}

// What another member says can be old. So this one must itself have seen each difference. A
// single voter is a majority, but only one opinion against another.
bool DigestCheck::has_majority_against() const {
  const raft::Configuration& members = raft_.configuration();
  const auto votes_against = [this, &members](raft::ServerId server) {
    const auto other = others_.find(server);
    return other != others_.end() && other->second.verdict == Verdict::differs &&
           !other->second.is_copy && members.has_voter(server);
  };
  return std::ranges::any_of(others_, [&](const auto& other) {
    if (!votes_against(other.first)) return false;
    const auto agreeing = std::ranges::count_if(other.second.same_data, votes_against);
    return static_cast<std::size_t>(agreeing) + 1 >= std::max<std::size_t>(members.majority(), 2);
  });
}

bool DigestCheck::has_majority_for() const {
  const raft::Configuration& members = raft_.configuration();
  std::size_t agreeing = members.has_voter(raft_.self()) ? 1 : 0;
  for (const auto& [server, other] : others_) {
    if (other.verdict == Verdict::same && other.compared >= acquittal_from_ &&
        members.has_voter(server))
      ++agreeing;
  }
  return agreeing >= members.majority();
}

// Either nobody disagrees, or the copy adds nothing to a majority of independent witnesses.
bool DigestCheck::is_confirmed() const {
  const raft::Configuration& members = raft_.configuration();
  if (!current_from_ || members.find(raft_.self()) == nullptr) return false;
  std::size_t agreeing = 1;
  std::size_t witnesses = 0;
  for (const auto& [server, other] : others_) {
    if (other.verdict != Verdict::same || other.compared < *current_from_) continue;
    ++agreeing;
    if (!other.is_copy && members.has_voter(server)) ++witnesses;
  }
  return agreeing == members.servers.size() || witnesses >= members.majority();
}

bool DigestCheck::is_disputed() const {
  return !standing_.is_outvoted && std::ranges::any_of(others_, [](const auto& other) {
    return other.second.verdict == Verdict::differs && !other.second.is_outvoted;
  });
}

// A verdict takes a few rounds of announcements.
void DigestCheck::explain_dispute() {
  if (!is_disputed()) return explain_at_.reset();
  const TimePoint now = env_.clock.now();
  if (!explain_at_) explain_at_ = saturating_add(now, 6 * settings_.leader_timeout);
  if (now < *explain_at_) return;
  explain_at_ = saturating_add(now, std::chrono::minutes(1));
  raft::ServerId copy = standing_.is_copy ? raft_.self() : 0;
  for (const auto& [server, other] : others_) {
    if (other.is_copy) copy = server;
  }
  env_.log.warn(
      "The members have different data, and no majority of independent members agrees on which is "
      "right. Do not delete any directory. Take a backup with each member as the leader, and "
      "compare them");
  if (copy != 0)
    env_.log.warn("[{}] does not count, because its data is a copy of another member's",
                  membership_.address_of(copy));
}

// Members before protocol 9 do not know `is_copy`, so copies are left out of all agreements.
void DigestCheck::describe(MemberHealth& health, bool with_digest) const {
  if (with_digest && !recent_.empty()) {
    health.applied = recent_.back().at;
    health.digest = recent_.back().value;
  }
  health.same_data.clear();
  for (const auto& [server, other] : others_) {
    if (other.verdict == Verdict::same && !other.is_copy && !standing_.is_copy)
      health.same_data.push_back(server);
  }
  health.is_outvoted = standing_.is_outvoted;
  health.is_copy = standing_.is_copy;
}

std::vector<raft::ServerId> DigestCheck::members_with(Verdict verdict) const {
  std::vector<raft::ServerId> servers;
  for (const auto& [server, other] : others_) {
    if (other.verdict == verdict) servers.push_back(server);
  }
  return servers;
}

}  // namespace piccolo::consensus
