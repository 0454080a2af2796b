#include "state/sessions.hpp"

#include <utility>

#include "piccolo/core/random.hpp"
#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {

// The time is part of the id, because a group that was restored from a backup repeats `unique`.
std::uint64_t Sessions::open(std::uint64_t unique, WallTime now) {
  std::uint64_t id = mix(unique, static_cast<std::uint64_t>(now.time_since_epoch().count()));
  while (id == 0 || by_id_.contains(id)) ++id;
  by_id_.emplace(id, by_use_.insert(by_use_.end(), Session{id, now, 0, {}}));
  return id;
}

Session* Sessions::use(std::uint64_t id, WallTime now) {
  const auto found = by_id_.find(id);
  if (found == by_id_.end()) return nullptr;
  by_use_.splice(by_use_.end(), by_use_, found->second);
  found->second->used_at = now;
  return &*found->second;
}

void Sessions::expire(WallTime oldest, std::uint64_t most) {
  while (!by_use_.empty() && (by_use_.front().used_at < oldest || by_use_.size() > most)) {
    by_id_.erase(by_use_.front().id);
    by_use_.pop_front();
  }
}

std::uint64_t Sessions::hash() const noexcept {
  std::uint64_t hash = 0;
  for (const Session& session : by_use_) {
    hash = mix(mix(hash, session.id), session.first_open);
    hash = mix(hash, static_cast<std::uint64_t>(session.used_at.time_since_epoch().count()));
    for (const auto& [number, reply] : session.replies) hash = mix(hash, number);
  }
  return hash;
}

std::string Sessions::encode() const { return rpc::Codec<std::list<Session>>::encode(by_use_); }

bool Sessions::decode(std::string_view bytes) {
  Result<std::list<Session>> decoded = rpc::Codec<std::list<Session>>::decode(bytes);
  if (!decoded) return false;
  by_use_ = *std::move(decoded);
  by_id_.clear();
  for (auto each = by_use_.begin(); each != by_use_.end(); ++each) by_id_.emplace(each->id, each);
  return by_id_.size() == by_use_.size();
}

}  // namespace piccolo::replication::detail
