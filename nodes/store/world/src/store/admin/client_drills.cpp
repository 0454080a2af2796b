// Drills about leases, subscribers, logins and buffers.

#include <fmt/format.h>

#include <chrono>
#include <deque>
#include <map>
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

// A member builds the replies to an entry in one step, so it needs the memory for all of them.
Task<void> StoreInspection::crowd_for_value() {
  constexpr std::size_t value_bytes = 80'000;
  const std::size_t node = leader();
  CommandWords set{"SET", "crowd", fmt::format("{:0{}}", ++workload_.values, value_bytes)};
  co_await expect_answer(node, std::move(set));
  std::deque<StoreConnection> crowd;
  while (crowd.size() < 36) co_await ask(&crowd.emplace_back(env_), node, std::string(), 0);
  std::vector<const SentWrite*> writes;
  for (StoreConnection& connection : crowd) {
    const CommandWords words{"GETEX", "crowd", "PX", std::to_string(1000 + ++workload_.values)};
    std::string request;
    store::append_request(request, {words[0], words[1], words[2], words[3]});
    writes.push_back(workload_.announce(request, {words}));
    const Result<void> sent = co_await connection.send(request);
    require(sent.has_value(), "a node closes the connection of a modest client");
  }
  std::map<raft::Index, std::size_t> bytes_in_entry;
  for (std::size_t each = 0; each < crowd.size(); ++each) {
    std::vector<store::ReplyValue> replies;
    const Result<void> done =
        co_await crowd[each].exchange(std::string(), 1, change_time, &replies);
    require(done.has_value(), "a node closes the connection of a modest client");
    if (done) bytes_in_entry[writes[each]->entry] += replies[0].text.size();
  }
  for (const auto& [entry, bytes] : bytes_in_entry) {
    require(bytes <= client_buffer_bytes,
            fmt::format("the replies to entry {} have {} bytes, more than `client_buffer_bytes`",
                        entry, bytes));
  }
  CommandWords remove{"DEL", "crowd", std::to_string(++workload_.values)};
  co_await expect_answer(node, std::move(remove));
}

}  // namespace piccolo::sim
