#include "replica/abilities.hpp"

#include "piccolo/node/store/entry_header.hpp"

namespace piccolo::store {

Abilities::Abilities(const ReplicaParts& parts, std::uint32_t own)
    : raft_(parts.raft),
      links_(parts.links),
      own_{own, parts.config.store.quota_bytes, parts.config.store.request_bytes},
      common_version_(first_data_version) {}

void Abilities::review() {
  const raft::Configuration& members = raft_.configuration();
  std::erase_if(announced_, [&members](const auto& known) { return !members.find(known.first); });
  common_version_ = own_.version;
  oldest_member_ = 0;
  quota_bytes_ = own_.quota_bytes;
  request_bytes_ = own_.request_bytes;
  for (const raft::Server& server : members.servers) {
    if (server.id == raft_.self()) continue;
    if (const Hello* const hello = links_.hello_of(server.id)) {
      announced_[server.id] = {hello->data_version, hello->health.quota_bytes,
                               hello->request_bytes};
    }
    const auto found = announced_.find(server.id);
    const Announced other =
        found == announced_.end() ? Announced{first_data_version, 0} : found->second;
    // An error should name a member that is known to be old.
    const bool is_better_example =
        other.version == common_version_ && oldest_member_ != 0 && !has_announced(oldest_member_);
    if (other.version < common_version_ || is_better_example) {
      common_version_ = other.version;
      oldest_member_ = server.id;
    }
    if (other.request_bytes != 0) request_bytes_ = std::min(request_bytes_, other.request_bytes);
    if (other.quota_bytes != 0 && (quota_bytes_ == 0 || other.quota_bytes < quota_bytes_)) {
      quota_bytes_ = other.quota_bytes;
    }
  }
}

}  // namespace piccolo::store
