#include "clients/subscriptions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <utility>

#include "protocol/glob.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

constexpr std::string_view keyspace_channels = "__keyspace@0__:";
constexpr std::string_view keyevent_channels = "__keyevent@0__:";
// Bounds the lookups for one message.
constexpr std::size_t longest_literal_prefix = 64;
constexpr Duration catch_up_interval = std::chrono::seconds(1);

std::string_view literal_prefix(std::string_view pattern) noexcept {
  const std::string_view start = pattern.substr(0, longest_literal_prefix);
  return start.substr(0, start.find_first_of("*?[\\"));
}

// With the nodes of all containers that have it.
std::size_t subscription_bytes(std::string_view name) noexcept { return 2 * name.size() + 400; }

std::size_t publication_bytes(const Publication& message) noexcept {
  return message.channel.size() + message.text.size() + 64;
}

void remove_from_index(Subscriptions::Index& index, std::string_view name, std::uint64_t id) {
  const auto found = index.find(name);
  found->second.erase(id);
  if (found->second.empty()) index.erase(found);
}

template <class Counts, class Key>
void count_down(Counts& counts, const Key& key) {
  const auto found = counts.find(key);
  if (--found->second == 0) counts.erase(found);
}

}  // namespace

// ---- one subscriber ----

std::vector<std::string> Subscriber::names(Topic topic) const {
  if (topic == Topic::channel) return {channels_.begin(), channels_.end()};
  std::vector<std::string> all;
  for (const auto& [prefix, patterns] : patterns_) {
    all.insert(all.end(), patterns.begin(), patterns.end());
  }
  return all;
}

bool Subscriber::has(Topic topic, std::string_view name) const {
  if (topic == Topic::channel) return channels_.contains(name);
  const auto found = patterns_.find(literal_prefix(name));
  return found != patterns_.end() && found->second.contains(name);
}

void Subscriber::add(Topic topic, std::string_view name) {
  if (has(topic, name)) return;
  if (topic == Topic::channel) {
    channels_.emplace(name);
    all_.channels_[std::string(name)].emplace(id_, this);
  } else {
    const std::string prefix(literal_prefix(name));
    patterns_[prefix].emplace(name);
    all_.prefixes_[prefix].emplace(id_, this);
    ++all_.prefix_sizes_[prefix.size()];
    ++all_.patterns_[std::string(name)];
  }
  name_bytes_ += subscription_bytes(name);
  if (++size_ == 1) all_.enter(*this);
}

void Subscriber::remove(Topic topic, std::string_view name) {
  if (!has(topic, name)) return;
  name_bytes_ -= subscription_bytes(name);
  if (--size_ == 0) all_.leave(*this);
  // `name` may be the stored one, so that is erased last.
  if (topic == Topic::channel) {
    remove_from_index(all_.channels_, name, id_);
    channels_.erase(channels_.find(name));
    return;
  }
  const auto group = patterns_.find(literal_prefix(name));
  count_down(all_.prefix_sizes_, group->first.size());
  count_down(all_.patterns_, name);
  group->second.erase(group->second.find(name));
  if (!group->second.empty()) return;
  remove_from_index(all_.prefixes_, group->first, id_);
  patterns_.erase(group);
}

void Subscriber::clear() {
  while (!channels_.empty()) remove(Topic::channel, *channels_.begin());
  while (!patterns_.empty()) remove(Topic::pattern, *patterns_.begin()->second.begin());
}

std::vector<std::string_view> Subscriber::patterns_for(std::string_view channel) const {
  std::vector<std::string_view> candidates;
  if (patterns_.empty()) return candidates;
  for (const auto& [size, count] : all_.prefix_sizes_) {
    if (size > channel.size()) break;
    const auto group = patterns_.find(channel.substr(0, size));
    if (group == patterns_.end()) continue;
    candidates.insert(candidates.end(), group->second.begin(), group->second.end());
  }
  return candidates;
}

std::shared_ptr<const Publication> Subscriber::take() {
  std::shared_ptr<const Publication> message = std::move(queue_.front());
  queue_.pop_front();
  queue_bytes_ -= publication_bytes(*message);
  return message;
}

void Subscriber::dismiss(std::string_view why) {
  is_dismissed_ = true;
  owner_.dismiss(fmt::format("This subscriber could miss messages, because {}", why));
}

void Subscriber::stop() noexcept {
  is_stopped_ = true;
  queue_.clear();
  queue_bytes_ = 0;
}

void Subscriber::queue(const std::shared_ptr<const Publication>& message, std::uint64_t number) {
  if (is_stopped_ || std::exchange(last_queued_, number) == number) return;
  if (queue_bytes_ >= queue_bytes_max) {
    return dismiss(fmt::format("more than {} MiB of messages wait for it", queue_bytes_max >> 20U));
  }
  queue_.push_back(message);
  queue_bytes_ += publication_bytes(*message);
  owner_.message_queued();
}

bool Subscriber::needs_leader() const {
  const auto needs = [this](const std::string& name) { return all_.needs_leader(name); };
  return (!patterns_.empty() && all_.follows_data_) || std::ranges::any_of(channels_, needs);
}

bool Subscriber::may_get_key_events() const {
  const auto has_name_with = [](const auto& sorted, std::string_view start, auto name_of) {
    const auto first = sorted.lower_bound(start);
    return first != sorted.end() && name_of(*first).starts_with(start);
  };
  const auto itself = [](const std::string& name) { return std::string_view(name); };
  const auto key = [](const auto& group) { return std::string_view(group.first); };
  return std::ranges::any_of(
      std::array{keyspace_channels, keyevent_channels}, [&](std::string_view start) {
        return has_name_with(channels_, start, itself) || has_name_with(patterns_, start, key) ||
               !patterns_for(start).empty();
      });
}

// ---- all of them ----

void Subscriptions::enter(Subscriber& subscriber) {
  subscribers_.emplace(subscriber.id_, &subscriber);
  counters_.subscribers = subscribers_.size();
  if (subscribers_.size() > 1 || !follows_data_) return;
  database_.listen(this);
  first_subscriber_.notify();
}

void Subscriptions::leave(const Subscriber& subscriber) {
  subscribers_.erase(subscriber.id_);
  counters_.subscribers = subscribers_.size();
  if (subscribers_.empty() && follows_data_) database_.listen(nullptr);
}

void Subscriptions::changed(std::string_view event, std::string_view key) {
  if (!event_filter.passes(event)) return;
  if (event_filter.has_keyspace)
    published(event_channel_.assign(keyspace_channels).append(key), event);
  if (event_filter.has_keyevent)
    published(event_channel_.assign(keyevent_channels).append(event), key);
  if (key.size() > 4096) event_channel_.shrink_to_fit();
}

// Redis sends nothing, so its subscribers do not learn that their keys are gone.
void Subscriptions::flushed() {
  for (const auto& [id, subscriber] : subscribers_) {
    if (!subscriber->may_get_key_events()) continue;
    subscriber->dismiss("FLUSHALL or FLUSHDB has removed all keys");
  }
}

void Subscriptions::replaced() { dismiss_all("its member skips changes by loading a snapshot"); }

void Subscriptions::send(std::string_view channel, std::string_view text,
                         std::size_t shortest_prefix) {
  std::shared_ptr<const Publication> message;
  ++messages_;
  const auto queue_for = [&](const Index& index, std::string_view name) {
    const auto found = index.find(name);
    if (found == index.end()) return;
    if (message == nullptr) {
      message = std::make_shared<Publication>(Publication{std::string(channel), std::string(text)});
    }
    for (const auto& [id, subscriber] : found->second) subscriber->queue(message, messages_);
  };
  queue_for(channels_, channel);
  for (const auto& [size, count] : prefix_sizes_) {
    if (size >= shortest_prefix && size <= channel.size())
      queue_for(prefixes_, channel.substr(0, size));
  }
}

void Subscriptions::dismiss_all(std::string_view why) {
  for (const auto& [id, subscriber] : subscribers_) {
    if (subscriber->needs_leader()) subscriber->dismiss(why);
  }
}

Task<void> Subscriptions::watch(Clock& clock) {
  for (;;) {
    if (empty()) {
      const auto woken = co_await first_subscriber_.wait();
      if (!woken) co_return;
    }
    const auto slept = co_await clock.sleep_for(catch_up_interval);
    if (!slept) co_return;
    if (std::ranges::none_of(subscribers_,
                             [](const auto& each) { return each.second->needs_leader(); }))
      continue;
    const std::string error = co_await database_.catch_up();
    const Fiber* const fiber = co_await this_fiber();
    if (error.empty() || fiber->cancel_requested()) continue;
    dismiss_all("its member has not kept up with a leader within `request_timeout`");
  }
}

std::size_t Subscriptions::count_receivers(std::string_view channel,
                                           std::int64_t& steps_left) const {
  constexpr std::int64_t steps_per_pattern = 16;
  const auto exact = channels_.find(channel);
  std::size_t receivers = exact == channels_.end() ? 0 : exact->second.size();
  for (const auto& [size, count] : prefix_sizes_) {
    const std::string_view prefix = channel.substr(0, size);
    const auto found = prefix.size() == size ? prefixes_.find(prefix) : prefixes_.end();
    if (found == prefixes_.end()) continue;
    for (const auto& [id, subscriber] : found->second) {
      for (const std::string& pattern : subscriber->patterns_.find(prefix)->second) {
        steps_left -= steps_per_pattern;
        const std::optional<bool> matches = match_glob(pattern, channel, steps_left);
        if (!matches) return receivers;
        if (*matches) ++receivers;
      }
    }
  }
  return receivers;
}

std::vector<std::size_t> Subscriptions::receivers_of(std::string_view requests) const {
  std::vector<std::size_t> receivers;
  std::int64_t steps_left = 1'000'000;
  RequestParser request;
  while (take_request(requests, request)) {
    const bool publishes = request.size() == 3 && is_word(request[0], "publish");
    receivers.push_back(publishes ? count_receivers(request[1], steps_left) : 0);
  }
  return receivers;
}

void put_receivers(const std::vector<std::size_t>& receivers, std::string& replies,
                   std::size_t begin) {
  if (std::ranges::all_of(receivers, [](std::size_t count) { return count == 0; })) return;
  const std::string old = replies.substr(begin);
  replies.resize(begin);
  std::string_view rest = old;
  for (const std::size_t count : receivers) {
    const std::string_view reply = take_reply(rest);
    if (count > 0 && reply.starts_with(':')) {
      Reply(replies).integer(static_cast<std::int64_t>(count));
    } else {
      replies += reply;
    }
  }
}

}  // namespace piccolo::store
