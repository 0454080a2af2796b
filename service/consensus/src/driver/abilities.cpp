#include "piccolo/consensus/detail/abilities.hpp"

#include <algorithm>
#include <vector>

namespace piccolo::consensus {

Abilities::Abilities(const Parts& parts)
    : raft_(parts.raft),
      links_(parts.links),
      own_{parts.settings.version, parts.settings.quota_bytes, parts.settings.request_bytes,
           parts.settings.format, parts.settings.holds_versions},
      common_version_(first_version) {}

void Abilities::review() {
  // A member counts until its removal is committed, because another leader could undo that.
  std::vector<raft::ServerId> members;
  for (const raft::Index at : {raft_.log().last_index(), raft_.commit_index()}) {
    for (const raft::Server& server : raft_.configuration_at(at).servers)
      members.push_back(server.id);
  }
  std::erase_if(announced_, [&members](const auto& known) {
    return std::ranges::find(members, known.first) == members.end();
  });
  common_version_ = own_.version;
  oldest_member_ = 0;
  common_format_ = own_.format;
  member_of_oldest_format_ = 0;
  holder_ = own_.holds_versions ? raft_.self() : 0;
  quota_bytes_ = own_.quota_bytes;
  request_bytes_ = own_.request_bytes;
  for (const raft::ServerId id : members) {
    if (id == raft_.self()) continue;
    if (const Hello* const hello = links_.hello_of(id)) {
      announced_[id] = {hello->data_version, hello->health.quota_bytes, hello->request_bytes,
                        hello->format, hello->held_version != 0};
    }
    const auto found = announced_.find(id);
    const Announced other = found == announced_.end() ? Announced{first_version, 0} : found->second;
    // An error should name a member that is known to be old.
    const bool is_better_example =
        other.version == common_version_ && oldest_member_ != 0 && !has_announced(oldest_member_);
    if (other.version < common_version_ || is_better_example) {
      common_version_ = other.version;
      oldest_member_ = id;
    }
    count_format(id, other);
    if (other.request_bytes != 0) request_bytes_ = std::min(request_bytes_, other.request_bytes);
    if (other.quota_bytes != 0 && (quota_bytes_ == 0 || other.quota_bytes < quota_bytes_)) {
      quota_bytes_ = other.quota_bytes;
    }
  }
}

void Abilities::count_format(raft::ServerId server, const Announced& other) noexcept {
  if (other.holds_versions && holder_ == 0) holder_ = server;
  if (other.format >= own_.format) return;
  if (other.format < common_format_ || !has_announced(member_of_oldest_format_))
    member_of_oldest_format_ = server;
  common_format_ = std::min(common_format_, other.format);
}

}  // namespace piccolo::consensus
