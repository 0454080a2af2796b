#include "piccolo/consensus/detail/digest_check.hpp"

#include <algorithm>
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
      membership_(membership) {}

void DigestCheck::applied(raft::Position at, std::uint64_t digest) {
  if (!recent_.empty() && recent_.back().at.index + 1 != at.index) recent_.clear();
  if (recent_.size() == recent_digests_max) recent_.pop_front();
  recent_.push_back({at, digest});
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
    if (server.id == raft_.self() || hello == nullptr || recent_.empty()) continue;
    if (!settings_.digests_are_portable && hello->data_version != settings_.version) {
      others_.erase(server.id);
      continue;
    }
    Other& other = others_[server.id];
    other.same_data = hello->health.same_data;
    const Digest theirs{hello->health.applied, hello->health.digest};
    if (theirs.at.index <= recent_.back().at.index) {
      compare(server.id, other, theirs);
    } else if (!other.ahead) {  // if it were replaced, a member that stays behind would never
                                // compare
      other.ahead = theirs;
    }
  }
  if (has_majority_against() == is_outvoted_) return;
  is_outvoted_ = !is_outvoted_;
  if (!is_outvoted_) return;
  env_.log.error(
      "The data of this member differs from that of the majority. It no longer leads. Stop it, "
      "keep "
      "its directory for a bug report, and start it with an empty one");
}

void DigestCheck::compare(raft::ServerId server, Other& other, const Digest& theirs) {
  const raft::Index index = theirs.at.index;
  if (index == 0 || index < other.compared || index < recent_.front().at.index) return;
  other.compared = index;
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

// What another member says can be old. So this one must itself have seen each difference.
bool DigestCheck::has_majority_against() const {
  const raft::Configuration& members = raft_.configuration();
  const auto votes_against = [this, &members](raft::ServerId server) {
    const auto other = others_.find(server);
    return other != others_.end() && other->second.verdict == Verdict::differs &&
           members.has_voter(server);
  };
  return std::ranges::any_of(others_, [&](const auto& other) {
    if (!votes_against(other.first)) return false;
    const auto agreeing = std::ranges::count_if(other.second.same_data, votes_against);
    return static_cast<std::size_t>(agreeing) + 1 >= members.majority();
  });
}

void DigestCheck::describe(MemberHealth& health, bool with_digest) const {
  if (with_digest && !recent_.empty()) {
    health.applied = recent_.back().at;
    health.digest = recent_.back().value;
  }
  health.same_data = members_with(Verdict::same);
  health.is_outvoted = is_outvoted_;
}

std::vector<raft::ServerId> DigestCheck::members_with(Verdict verdict) const {
  std::vector<raft::ServerId> servers;
  for (const auto& [server, other] : others_) {
    if (other.verdict == verdict) servers.push_back(server);
  }
  return servers;
}

}  // namespace piccolo::consensus
