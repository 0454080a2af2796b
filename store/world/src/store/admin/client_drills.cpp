// Drills about leases, subscribers and logins.

#include <fmt/format.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/sim/scenario.hpp"
#include "store/admin/inspection.hpp"
#include "store/workload/subscriber.hpp"

namespace piccolo::sim {
namespace {

constexpr const char* lease_key = "lease";
constexpr const char* lease_channel = "__keyspace@0__:lease";

}  // namespace

Task<store::ReplyValue> StoreInspection::expect_answer(std::size_t node, CommandWords words) {
  const bool is_connected = co_await session_.connect(node, request_timeout);
  require(is_connected, "a node accepts no client");
  Pipeline pipeline = session_.pipeline();
  pipeline.add_command(std::move(words));
  PipelineOutcome outcome = co_await session_.exchange(&pipeline, 2 * request_timeout);
  require_service(node, outcome);
  co_return std::move(outcome.last_reply);
}

Task<TimePoint> StoreInspection::take_lease(Duration life) {
  CommandWords words{"SET", lease_key, std::to_string(++workload_.values), "PX",
                     std::to_string(life / std::chrono::milliseconds(1))};
  const std::size_t node = draws_.below(nodes_);
  co_await expect_answer(node, std::move(words));
  co_return env_.clock.now() + life + std::chrono::milliseconds(2);  // times are rounded
}

// Nobody touches the key meanwhile.
Task<void> StoreInspection::await_expiry() {
  StoreSubscriber subscriber(env_, store_.clients, workload_);
  const std::size_t node = draws_.below(nodes_);
  const bool is_subscribed = co_await subscriber.subscribe(node, lease_channel);
  require(is_subscribed, "a node refuses a subscriber");
  const Duration life = draws_.between(heartbeat, 3 * leader_timeout);
  const TimePoint due = co_await take_lease(life);
  // A follower learns with the next heartbeat that an entry is committed.
  const TimePoint end = due + heartbeat + (node == leader() ? Duration(0) : heartbeat);
  for (const char* const event : {"set", "expire", "expired"}) {
    const auto heard = co_await subscriber.listen(end - env_.clock.now());
    require(
        heard == StoreSubscriber::Heard::message,
        fmt::format("a subscriber on n{} does not get the event `{}` in time", node + 1, event));
  }
}

// Also if it comes between two ticks.
Task<void> StoreInspection::read_after_expiry() {
  for (int round = 0; round < 3; ++round) {
    const Duration life = draws_.between(heartbeat / 50, heartbeat / 2);
    const TimePoint due = co_await take_lease(life);
    co_await pause(due - env_.clock.now());
    CommandWords words{"EXISTS", lease_key};
    const store::ReplyValue reply = co_await expect_answer(leader(), std::move(words));
    require(reply.integer == 0, "a read sees a key after its deadline");
  }
}

// The lease loses the time from the last tick to the election, and no more.
Task<void> StoreInspection::lease_over_failover() {
  const TimePoint due = co_await take_lease(6 * leader_timeout);
  co_await pause(draws_.between(Duration(0), 5 * leader_timeout));
  const TimePoint killed_at = env_.clock.now();
  co_await kill_leader();
  const Duration lost = env_.clock.now() - killed_at + leader_timeout;
  co_await pause(due + lost + heartbeat - env_.clock.now());
  require(workload_.data.find(lease_key, workload_.data.entry()) == nullptr,
          "after a failover, a key expires later than the manual says");
}

// The invariant `expiry` allows for any drift, because a majority can have it. Here, one clock has.
Task<void> StoreInspection::lease_with_fast_leader() {
  if (!store_.sim.scenario().faults.has(FaultKind::clock_drift)) co_return;
  const Duration life = 8 * leader_timeout;  // by that clock, it ends over three heartbeats early
  store_.machines.inject(ClockDrift{static_cast<HostId>(leader()), 100'000}, life);
  const TimePoint due = co_await take_lease(life);
  co_await pause(due - 2 * heartbeat - env_.clock.now());
  require(workload_.data.find(lease_key, workload_.data.entry()) != nullptr,
          "a key expires early, although only the leader's clock is fast");
  co_await pause(3 * heartbeat);
}

// It cannot know what it misses.
Task<void> StoreInspection::strand_subscriber() {
  StoreSubscriber subscriber(env_, store_.clients, workload_);
  const std::size_t last = draws_.below(nodes_);
  const bool is_subscribed = co_await subscriber.subscribe(last, lease_channel);
  require(is_subscribed, "a node refuses a subscriber");
  const auto calm = co_await subscriber.listen(2 * request_timeout);
  require(calm == StoreSubscriber::Heard::nothing, "a subscriber is disconnected without a fault");
  for (std::size_t node = 0; node < nodes_; ++node) {
    if (node != last) store_.machines.kill(node);
  }
  const auto heard = co_await subscriber.listen(2 * (request_timeout + leader_timeout));
  require(heard == StoreSubscriber::Heard::end, "without a majority, a subscriber stays connected");
  co_await expect_master(last, false);
}

Task<void> StoreInspection::guess_password() {
  constexpr std::size_t guesses = 10;
  const StoreService& service = store_.clients.service;
  if (service.password.empty()) co_return;
  StoreConnection connection(env_);
  const std::size_t node = draws_.below(nodes_);
  Result<void> done = co_await connection.open(service.nodes[node], request_timeout);
  require(done.has_value(), "a node accepts no client");
  if (!done) co_return;
  const TimePoint begin = env_.clock.now();
  std::string requests;
  for (std::size_t guess = 0; guess < guesses; ++guess) requests += "AUTH guess\r\n";
  std::vector<store::ReplyValue> replies;
  done = co_await connection.exchange(std::move(requests), guesses, change_time, &replies);
  require(env_.clock.now() - begin > heartbeat, "wrong passwords are not slowed down");
  if (done) done = co_await connection.exchange(std::string(), guesses + 2, change_time, &replies);
  require(!done && done.error() != std::errc::timed_out, "a connection without a login stays open");
  co_await pause(std::chrono::seconds(guesses));  // until the node has forgotten them
}

}  // namespace piccolo::sim
