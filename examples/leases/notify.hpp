#pragma once

// The leader task, which tells the subscriber about every change, and the subscriber's side of
// that.

#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "piccolo/rpc.hpp"
#include "registry.hpp"

struct Notification {
  static constexpr std::string_view name = "Notification";
  using Reply = bool;  // false if a newer leader has been heard from
  std::uint64_t fence = 0;
  std::vector<Change> changes;
  static constexpr std::array field_names{"fence", "changes"};
  auto fields() { return std::tie(fence, changes); }
};

// Returns whether the subscriber has accepted the message.
inline piccolo::Task<bool> deliver(piccolo::Env& env, piccolo::HostPort address,
                                   const Notification& message) {
  piccolo::rpc::Client subscriber(env, std::move(address));
  piccolo::Scope connection(env.executor);
  connection.spawn(subscriber.run());
  const piccolo::Result<bool> accepted = co_await subscriber.call(message, std::chrono::seconds(1));
  connection.cancel();
  co_await connection.join();
  co_return accepted.value_or(false);
}

inline bool has_news(const Registry& registry) {
  return !registry.subscriber.empty() && registry.notified < registry.revision;
}

inline piccolo::Task<void> notify(piccolo::Env& env,
                                  piccolo::replication::Leader<Registry>& leader) {
  for (;;) {
    const piccolo::Result<void> waited = co_await leader.wait_until(&has_news);
    if (!waited) co_return;  // this member no longer leads
    const Registry& registry = leader.state();
    const Notification message{leader.fence(), registry.query(ChangesAfter{registry.notified})};
    const Notified done{registry.revision};
    const piccolo::HostPort address = piccolo::HostPort::parse(registry.subscriber).value();
    const bool is_delivered = co_await deliver(env, address, message);
    if (is_delivered) {
      co_await leader.propose(done);
    } else {
      co_await env.clock.sleep_for(std::chrono::milliseconds(500));
    }
  }
}

// Two leader tasks can overlap, and a new one can repeat changes. So a subscriber refuses an old
// fencing number, and skips the revisions that it has seen.
struct Subscriber {
  std::uint64_t fence = 0;
  std::vector<Change> received;

  bool accept(const Notification& message) {
    if (message.fence < fence) return false;
    fence = message.fence;
    for (const Change& change : message.changes) {
      if (received.empty() || change.revision > received.back().revision)
        received.push_back(change);
    }
    return true;
  }
};
