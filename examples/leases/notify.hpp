#pragma once

// The leader task, which tells the subscriber about every change, and the subscriber's side of
// that. A subscriber that has missed changes gets a listing of all entries instead.

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "mirror.hpp"
#include "piccolo/rpc.hpp"
#include "registry.hpp"

struct Notification {
  static constexpr std::string_view name = "Notification";
  using Reply =
      bool;  // false if a newer leader has been heard from, or earlier changes are missing
  std::uint64_t fence = 0;
  std::vector<Change> changes;
  static constexpr std::array field_names{"fence", "changes"};
  auto fields() { return std::tie(fence, changes); }
};

// One page of a listing.
struct Listing {
  static constexpr std::string_view name = "Listing";
  using Reply = bool;  // false if a newer leader has been heard from, or earlier pages are missing
  std::uint64_t fence = 0;
  std::uint64_t revision = 0;  // of the first page
  std::string from;            // where this page begins; empty for the first page
  Page page;
  static constexpr std::array field_names{"fence", "revision", "from", "page"};
  auto fields() { return std::tie(fence, revision, from, page); }
};

using RegistryLeader = piccolo::replication::Leader<Registry>;

// Sends all entries. Returns the revision that the subscriber has reached.
inline piccolo::Task<piccolo::Result<std::uint64_t>> send_listing(piccolo::rpc::Client& subscriber,
                                                                  RegistryLeader& leader) {
  const std::uint64_t revision = leader.state().revision;
  for (std::optional<std::string> from = ""; from;) {
    const Listing message{leader.fence(), revision, *from, leader.state().query(ListFrom{*from})};
    const auto accepted = co_await subscriber.call(message, std::chrono::seconds(1));
    if (!accepted) co_return piccolo::failure(accepted.error());
    if (!*accepted) co_return piccolo::failure(std::errc::operation_not_permitted);
    from = message.page.next;
  }
  co_return revision;
}

// Sends one batch of changes. Returns the revision that the subscriber has reached.
inline piccolo::Task<piccolo::Result<std::uint64_t>> send_changes(piccolo::rpc::Client& subscriber,
                                                                  RegistryLeader& leader) {
  const Registry& registry = leader.state();
  const Notification message{leader.fence(), registry.query(ChangesAfter{registry.notified})};
  const auto accepted = co_await subscriber.call(message, std::chrono::seconds(1));
  if (!accepted) co_return piccolo::failure(accepted.error());
  if (*accepted) co_return message.changes.back().revision;
  co_return co_await send_listing(subscriber, leader);
}

// Connects to the subscriber, sends it one batch, and records that in the state.
inline piccolo::Task<piccolo::Result<void>> deliver(piccolo::Env& env, RegistryLeader& leader) {
  piccolo::rpc::Client subscriber(env, piccolo::HostPort::parse(leader.state().subscriber).value());
  piccolo::Scope connection(env.executor);
  connection.spawn(subscriber.run());
  const piccolo::Result<std::uint64_t> reached = co_await send_changes(subscriber, leader);
  connection.cancel();
  co_await connection.join();
  if (!reached) co_return piccolo::failure(reached.error());
  const Notified done{*reached};
  co_return co_await leader.propose(done);
}

inline bool has_news(const Registry& registry) {
  return !registry.subscriber.empty() && registry.notified < registry.revision;
}

inline piccolo::Task<void> notify(piccolo::Env& env,
                                  piccolo::replication::Leader<Registry>& leader) {
  for (;;) {
    const piccolo::Result<void> waited = co_await leader.wait_until(&has_news);
    if (!waited) co_return;  // this member no longer leads
    const piccolo::Result<void> delivered = co_await deliver(env, leader);
    if (delivered) continue;
    const piccolo::Result<void> slept =
        co_await env.clock.sleep_for(std::chrono::milliseconds(500));
    if (!slept) co_return;
    env.log.warn("Notifying the subscriber again after {}",
                 piccolo::format_error(delivered.error()));
  }
}

// Two leader tasks can overlap, and a new one can repeat changes. So a subscriber refuses an old
// fencing number, and its mirror skips the revisions that it has seen.
struct Subscriber {
  Mirror mirror;
  std::function<void()> on_missed;  // called before the mirror is replaced by a listing
  std::uint64_t fence = 0;
  Page listed = {};  // the pages so far of an unfinished listing

  bool accept(const Notification& message) {
    if (message.fence < fence) return false;
    fence = message.fence;
    return mirror.apply(message.changes);
  }

  bool accept(const Listing& message) {
    if (message.fence < fence) return false;
    fence = message.fence;
    if (message.revision <= mirror.revision) return true;  // it is a late or repeated message
    if (message.from.empty()) listed = Page{message.revision, {}, ""};
    if (listed.revision != message.revision || listed.next != message.from) return false;
    listed.append(message.page);
    if (listed.next) return true;
    on_missed();
    mirror.replace(std::exchange(listed, {}));
    return true;
  }
};
