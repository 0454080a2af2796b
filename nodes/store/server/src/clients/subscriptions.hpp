#pragma once

// Channels and patterns. While the database applies an entry, a message is only queued for the
// connections that may want it, which are found by the channel and by the literal beginning of
// patterns. Each connection then matches its own patterns, at its own pace.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "clients/event_filter.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/node/store/client_port.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/keyspace.hpp"

namespace piccolo::store {

class Subscriptions;

struct Publication {
  std::string channel;
  std::string text;
};

enum class Topic : std::uint8_t { channel, pattern };

// The subscriptions of one connection, and the messages that wait for it.
class Subscriber {
 public:
  static constexpr std::size_t subscriptions_max = 16'384;
  static constexpr std::size_t queue_bytes_max = std::size_t{32} << 20U;
  static constexpr std::int64_t match_steps_max = 4'000'000;  // for one pattern and one channel

  // Called while the database applies an entry. Must not change any subscription.
  class Owner {
   public:
    virtual void message_queued() = 0;
    // The connection must end, because of this error.
    virtual void dismiss(std::string error) = 0;

   protected:
    ~Owner() = default;
  };

  Subscriber(Subscriptions& all, Owner& owner, std::uint64_t id) noexcept
      : all_(all), owner_(owner), id_(id) {}
  ~Subscriber() { clear(); }
  Subscriber(const Subscriber&) = delete;
  Subscriber& operator=(const Subscriber&) = delete;

  std::size_t size() const noexcept { return size_; }
  std::size_t size(Topic topic) const noexcept {
    return topic == Topic::channel ? channels_.size() : size_ - channels_.size();
  }
  std::size_t bytes() const noexcept { return name_bytes_ + queue_bytes_; }
  std::vector<std::string> names(Topic topic) const;
  bool has(Topic topic, std::string_view name) const;

  void add(Topic topic, std::string_view name);
  void remove(Topic topic, std::string_view name);
  void clear();
  // See `Subscriptions::needs_leader`.
  bool needs_leader() const;

  // Its patterns whose literal beginning fits. Valid until its subscriptions change.
  std::vector<std::string_view> patterns_for(std::string_view channel) const;

  std::size_t waiting() const noexcept { return queue_.size(); }
  std::shared_ptr<const Publication> take();
  // Closes the connection without any further reply. `why`: for the log.
  void dismiss(std::string_view why);
  bool is_dismissed() const noexcept { return is_dismissed_; }
  // Drops the waiting messages, and all later ones.
  void stop() noexcept;

 private:
  friend class Subscriptions;
  using Names = std::set<std::string, std::less<>>;

  void queue(const std::shared_ptr<const Publication>& message, std::uint64_t number);
  bool may_get_key_events() const;

  Subscriptions& all_;
  Owner& owner_;
  std::uint64_t id_;
  Names channels_;
  std::map<std::string, Names, std::less<>> patterns_;  // by their literal beginning
  std::size_t size_ = 0;
  std::size_t name_bytes_ = 0;
  std::deque<std::shared_ptr<const Publication>> queue_;
  std::size_t queue_bytes_ = 0;
  std::uint64_t last_queued_ = 0;
  bool is_stopped_ = false;
  bool is_dismissed_ = false;
};

// Listens to the database only while there are subscribers.
class Subscriptions final : private KeyspaceListener {
 public:
  using Subscribers = std::map<std::uint64_t, Subscriber*>;  // by id
  using Index = std::map<std::string, Subscribers, std::less<>>;

  // Without `follows_data`, subscribers get only what is announced.
  Subscriptions(Database& database, ClientCounters& counters, bool follows_data)
      : database_(database), counters_(counters), follows_data_(follows_data) {}

  // An event of this member. On the client port, patterns that begin with a wildcard do not get it.
  void announce(std::string_view channel, std::string_view text) {
    send(channel, text, follows_data_ ? 1 : 0);
  }
  // Whether a subscription can get anything but those events, and so needs a leader.
  bool needs_leader(std::string_view name) const noexcept {
    return follows_data_ && name != "+switch-master";
  }

  bool empty() const noexcept { return subscribers_.empty(); }
  const Index& channels() const noexcept { return channels_; }
  std::size_t patterns() const noexcept { return patterns_.size(); }

  // For each request: the subscriptions that match if it is a PUBLISH, and otherwise 0.
  std::vector<std::size_t> receivers_of(std::string_view requests) const;

  // Until canceled: disconnects the subscribers that need a leader when the database cannot catch
  // up.
  Task<void> watch(Clock& clock);

  EventFilter event_filter;

 private:
  friend class Subscriber;

  void changed(std::string_view event, std::string_view key) override;
  void flushed() override;
  void replaced() override;
  void published(std::string_view channel, std::string_view text) override {
    send(channel, text, 0);
  }
  void send(std::string_view channel, std::string_view text, std::size_t shortest_prefix);

  void enter(Subscriber& subscriber);
  void leave(const Subscriber& subscriber);
  void dismiss_all(std::string_view why);
  std::size_t count_receivers(std::string_view channel, std::int64_t& steps_left) const;

  Database& database_;
  ClientCounters& counters_;
  const bool follows_data_;
  Subscribers subscribers_;
  Index channels_;
  Index prefixes_;
  std::map<std::size_t, std::size_t> prefix_sizes_;           // how many have each size
  std::map<std::string, std::size_t, std::less<>> patterns_;  // how many have each
  std::uint64_t messages_ = 0;
  std::string event_channel_;
  Changes first_subscriber_;
};

// Replaces the replies from `begin` on whose number of receivers is not 0. The database answers
// PUBLISH with 0, because its reply must not depend on the member.
void put_receivers(const std::vector<std::size_t>& receivers, std::string& replies,
                   std::size_t begin);

}  // namespace piccolo::store
