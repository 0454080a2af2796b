#include "store/reference/reference_data.hpp"

#include <algorithm>
#include <iterator>

namespace piccolo::sim {
namespace {

// What the quota counts besides keys, values and scripts.
constexpr std::int64_t quota_per_key = 48;
constexpr std::int64_t quota_per_deadline = 48;
constexpr std::int64_t quota_per_script = 89;

constexpr const char* keyspace_channel = "__keyspace@0__:";

}  // namespace

bool matches_pattern(std::string_view pattern, std::string_view text) noexcept {
  return pattern.ends_with('*') ? text.starts_with(pattern.substr(0, pattern.size() - 1))
                                : text == pattern;
}

const ReferenceData::Item* ReferenceData::find(const std::string& key, raft::Index after) const {
  const auto versions = keys_.find(key);
  if (versions == keys_.end()) return nullptr;
  const auto later = std::ranges::upper_bound(versions->second, after, {}, &Version::entry);
  if (later == versions->second.begin()) return nullptr;
  const std::optional<Item>& item = std::prev(later)->item;
  return item ? &*item : nullptr;
}

std::vector<std::string> ReferenceData::keys(std::string_view pattern, raft::Index after) const {
  std::vector<std::string> found;
  for (const auto& [key, versions] : keys_) {
    if (matches_pattern(pattern, key) && find(key, after) != nullptr) found.push_back(key);
  }
  return found;
}

bool ReferenceData::has_changed(const std::string& key, raft::Index after,
                                raft::Index through) const {
  const auto versions = keys_.find(key);
  if (versions == keys_.end()) return false;
  const auto later = std::ranges::upper_bound(versions->second, after, {}, &Version::entry);
  return later != versions->second.end() && later->entry <= through;
}

bool ReferenceData::has_kept(const std::string& key, raft::Index after, raft::Index through) const {
  while (after <= through && find(key, after) != nullptr) ++after;
  return after > through;
}

bool ReferenceData::has_had(const std::string& key, raft::Index after, raft::Index through) const {
  while (after <= through && find(key, after) == nullptr) ++after;
  return after <= through;
}

std::int64_t ReferenceData::time_ms(raft::Index after) const {
  const auto later = times_.upper_bound(after);
  return later == times_.begin() ? 0 : std::prev(later)->second;
}

std::size_t ReferenceData::value_bytes_of(const Item& item, raft::Index after) const {
  if (item.type == "string" || first_header(5) == 0 || after < first_header(5))
    return item.value.size();
  return item.value.find_last_not_of(index_padding) + 1;
}

std::int64_t ReferenceData::bytes_of(const std::string& key, const Item& item,
                                     raft::Index after) const {
  return static_cast<std::int64_t>(key.size() + value_bytes_of(item, after)) + quota_per_key +
         (item.deadline ? quota_per_deadline : 0);
}

std::vector<std::pair<std::string, ReferenceData::Deadline>> ReferenceData::apply_header(
    std::int64_t version, std::int64_t elapsed_ms, std::int64_t wall_ms, std::int64_t quota_bytes) {
  while (this->version() < version) first_headers_.push_back(entry_);
  if (first_header(5) == entry_) {
    for (const std::string& key : keys("*", entry_)) {
      const Item& item = *find(key, entry_);
      used_bytes_ -= static_cast<std::int64_t>(item.value.size() - value_bytes_of(item, entry_));
    }
  }
  if (version >= 4 && revision_ == 1 && keys("*", entry_).empty())
    revision_ = std::max<std::int64_t>(1000 * wall_ms, 1);
  const std::int64_t now = time_ms(entry_) + elapsed_ms;
  times_[entry_] = now;
  wall_ms_ = wall_ms;
  quota_bytes_ = quota_bytes;
  std::vector<std::pair<std::string, Deadline>> expired;
  while (!deadlines_.empty() && deadlines_.begin()->first.first < now) {
    const std::string key = deadlines_.begin()->second;
    expired.emplace_back(key, find(key, entry_)->deadline.value_or(Deadline()));
    erase(key, "expired");
  }
  return expired;
}

void ReferenceData::replace(const std::string& key, std::optional<Item> item) {
  if (const Item* const old = find(key, entry_)) {
    used_bytes_ -= bytes_of(key, *old, entry_);
    if (old->deadline) deadlines_.erase({old->deadline->store_ms, old->fence});
  }
  if (item) {
    used_bytes_ += bytes_of(key, *item, entry_);
    if (item->deadline) deadlines_[{item->deadline->store_ms, item->fence}] = key;
  }
  ++changes_;
  keys_[key].push_back({entry_, std::move(item)});
}

void ReferenceData::put(const std::string& key, std::string value, std::optional<Deadline> deadline,
                        std::string_view event, std::string_view type) {
  if (!times_.empty()) ++revision_;
  replace(key, Item{std::move(value), deadline, revision_, type});
  notify(event, key);
}

bool ReferenceData::erase(const std::string& key, std::string_view event) {
  if (find(key, entry_) == nullptr) return false;
  replace(key, std::nullopt);
  notify(event, key);
  return true;
}

void ReferenceData::erase_all() {
  ++changes_;
  for (const std::string& key : keys("*", entry_)) {
    replace(key, std::nullopt);
    publish(keyspace_channel + key, std::nullopt);
  }
}

void ReferenceData::notify(std::string_view event, const std::string& key) {
  if (!keeps_messages) return;
  publish(keyspace_channel + key, std::string(event));
  publish("__keyevent@0__:" + std::string(event), key);
}

void ReferenceData::publish(std::string channel, std::optional<std::string> text) {
  ++changes_;
  if (keeps_messages) messages.push_back({entry_, std::move(channel), std::move(text)});
}

void ReferenceData::add_script(const std::string& sha, std::string_view text) {
  const auto [script, is_new] = scripts_.try_emplace(sha, std::ssize(text) + quota_per_script);
  if (!is_new) return;
  used_bytes_ += script->second;
  ++changes_;
}

void ReferenceData::erase_scripts() {
  changes_ += scripts_.size();
  for (const auto& [sha, bytes] : std::exchange(scripts_, {})) used_bytes_ -= bytes;
}

}  // namespace piccolo::sim
