#include "state/sessions.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/rpc/codec.hpp"
#include "state/formats.hpp"

namespace piccolo::replication::detail {
namespace {

// A session is small if this many of its size are within the limit on the bytes of replies.
constexpr std::uint64_t small_sessions_per_limit = 1024;

std::uint64_t bytes_of(const Session& session) noexcept {
  std::uint64_t bytes = 0;
  for (const auto& [number, reply] : session.replies) bytes += reply.size();
  return bytes;
}

}  // namespace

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

const std::string& Sessions::save_reply(Session& session, std::uint64_t number, std::string reply) {
  reply_bytes_ += reply.size();
  return session.replies.emplace_hint(session.replies.end(), number, std::move(reply))->second;
}

void Sessions::release(Session& session, std::uint64_t first_open) {
  session.first_open = std::max(session.first_open, first_open);
  auto& replies = session.replies;
  while (!replies.empty() && replies.begin()->first < session.first_open) {
    reply_bytes_ -= replies.begin()->second.size();
    replies.erase(replies.begin());
  }
  auto& abandoned = session.abandoned;
  abandoned.erase(abandoned.begin(), abandoned.lower_bound(session.first_open));
}

void Sessions::close(std::uint64_t id) {
  const auto session = by_id_.extract(id).mapped();
  reply_bytes_ -= bytes_of(*session);
  by_use_.erase(session);
}

void Sessions::set_back(WallTime now) noexcept {
  for (Session& session : by_use_) session.used_at = std::min(session.used_at, now);
}

void Sessions::expire(WallTime oldest, std::uint64_t most) {
  while (!by_use_.empty() && (by_use_.front().used_at < oldest || by_use_.size() > most))
    close(by_use_.front().id);
}

// The largest sessions go first, and none that is smaller than the average. Small sessions count as
// equal, and go in the order of their last use. Otherwise, if a crowd of clients that have left
// filled the limit, an active client with a slightly larger reply would keep losing its session.
std::vector<std::uint64_t> Sessions::causes_of_excess(std::uint64_t bytes_max) const {
  if (reply_bytes_ <= bytes_max) return {};
  PICCOLO_ASSERT(!by_use_.empty(), "each reply belongs to a session");
  struct Candidate {
    std::uint64_t id = 0;
    std::uint64_t bytes = 0;
  };
  const std::uint64_t average = std::max<std::uint64_t>(reply_bytes_ / by_use_.size(), 1);
  std::vector<Candidate> candidates;
  for (const Session& session : by_use_) {
    const std::uint64_t bytes = bytes_of(session);
    if (bytes >= average) candidates.push_back({session.id, bytes});
  }
  PICCOLO_ASSERT(!candidates.empty(), "the largest session is not smaller than the average");
  const std::uint64_t small_bytes = bytes_max / small_sessions_per_limit;
  const auto rank = [&](const Candidate& each) { return std::max(each.bytes, small_bytes); };
  std::ranges::stable_sort(candidates, std::greater(), rank);
  // This search visits all sessions, so it frees enough that the next entry need not repeat it.
  const std::uint64_t wanted = std::max(reply_bytes_ - bytes_max, small_bytes);
  std::vector<std::uint64_t> ids;
  std::uint64_t freed = 0;
  for (const Candidate& each : candidates) {
    if (freed >= wanted) break;
    ids.push_back(each.id);
    freed += each.bytes;
  }
  return ids;
}

std::size_t Sessions::count_within(std::uint64_t bytes) const noexcept {
  std::size_t count = by_use_.size();
  std::uint64_t left = reply_bytes_;
  for (auto oldest = by_use_.begin(); left > bytes; --count) left -= bytes_of(*oldest++);
  return count;
}

std::uint64_t Sessions::hash() const noexcept {
  std::uint64_t hash = 0;
  for (const Session& session : by_use_) {
    hash = mix(mix(hash, session.id), session.first_open);
    hash = mix(hash, static_cast<std::uint64_t>(session.used_at.time_since_epoch().count()));
    for (const auto& [number, reply] : session.replies) hash = mix(hash, number);
    for (const std::uint64_t number : session.abandoned) hash = mix(hash, ~number);
  }
  return hash;
}

std::string Sessions::encode(std::uint32_t format) const {
  std::string bytes;
  rpc::detail::put_head(bytes, rpc::detail::Major::array, by_use_.size());
  for (const Session& session : by_use_) put_in_format(bytes, session, format);
  return bytes;
}

bool Sessions::decode(std::string_view bytes) {
  Result<std::list<Session>> decoded = rpc::Codec<std::list<Session>>::decode(bytes);
  if (!decoded) return false;
  by_use_ = *std::move(decoded);
  by_id_.clear();
  reply_bytes_ = 0;
  for (auto each = by_use_.begin(); each != by_use_.end(); ++each) {
    by_id_.emplace(each->id, each);
    reply_bytes_ += bytes_of(*each);
  }
  return by_id_.size() == by_use_.size();
}

}  // namespace piccolo::replication::detail
