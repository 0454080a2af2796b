#include "store/admin/inspection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "piccolo/core/scope.hpp"

namespace piccolo::sim {

void StoreInspection::prepare(StoreConfig& config) {
  config.heartbeat = heartbeat;
  config.leader_timeout = leader_timeout;
  config.request_timeout = request_timeout;
  config.log_bytes = log_bytes;
  config.client_buffer_bytes = client_buffer_bytes;
}

StoreInspection::StoreInspection(Env& env, AdministeredStore& store, StoreWorkload& workload)
    : env_(env),
      store_(store),
      workload_(workload),
      nodes_(store.machines.count()),
      draws_(env.random.stream("inspection")),
      console_(env, store),
      session_(env, store.clients, workload, "the administrator") {}

Task<void> StoreInspection::run() {
  workload_.data.keeps_messages = true;
  // Until the links have replaced the connections that the faults have left stalled.
  co_await pause(2 * link_timeout);
  co_await serve_quietly();
  co_await run_drills();
  env_.probes.reached("store inspected");
}

void StoreInspection::require(bool holds, std::string_view complaint) {
  if (!holds && !store_.machines.is_over())
    store_.sim.violated("inspection", std::string(complaint));
}

std::size_t StoreInspection::follower() {
  return (leader() + draws_.between(1, nodes_ - 1)) % nodes_;
}

bool StoreInspection::is_voter(std::size_t node) const {
  const ConsensusLedger& ledger = store_.replicas.ledger();
  return ledger.committed(ledger.commit_index())
      .members()
      .has_voter(store_.replicas.member(node).id());
}

const LoggedEntry* StoreInspection::members_of_leader() const {
  return store_.replicas.member(leader()).last_entry()->configured;
}

// Once it is canceled, nothing waits or complains any more.
Task<void> StoreInspection::pause(Duration time) { co_await env_.clock.sleep_for(time); }

Task<void> StoreInspection::expect(Duration within, Condition comes_true, const char* complaint) {
  const TimePoint end = env_.clock.now() + within;
  while (!comes_true() && env_.clock.now() < end && !store_.machines.is_over())
    co_await pause(heartbeat / 5);
  require(comes_true(), complaint);
}

Task<void> StoreInspection::expect_other_leader(std::size_t old, Duration within,
                                                const char* complaint) {
  return expect(within, [this, old] { return leader() != old; }, complaint);
}

Task<void> StoreInspection::expect_voter(std::size_t node, bool votes, const char* complaint) {
  return expect(change_time, [this, node, votes] { return is_voter(node) == votes; }, complaint);
}

Task<void> StoreInspection::expect_reply(std::string_view action, std::size_t node,
                                         std::string_view expected) {
  const std::string reply = co_await console_.change(leader(), action, node);
  require(reply.starts_with(expected), fmt::format("MEMBER {} n{} gets `{}` instead of `{}`",
                                                   action, node + 1, reply, expected));
}

Task<void> StoreInspection::expect_info(std::size_t node, std::string_view name,
                                        std::string_view value) {
  const std::string info = co_await console_.info(node);
  require(info_value(info, name) == value,
          fmt::format("n{0} reports `{1}:{2}` instead of `{1}:{3}`", node + 1, name,
                      info_value(info, name), value));
}

Task<PipelineOutcome> StoreInspection::talk(CheckedSession* session, std::size_t node,
                                            std::size_t bytes) {
  const bool is_connected = co_await session->connect(node, request_timeout);
  if (!is_connected) co_return PipelineOutcome();
  Pipeline pipeline = session->pipeline();
  if (bytes == any_commands) {
    pipeline.add_mixture();
  } else {
    pipeline.add_set(bytes);
    pipeline.add_reads();
  }
  // A command can wait for a leader, and then for its entry.
  const Duration timeout = (2 * request_timeout + leader_timeout) *
                           std::min<Duration::rep>(std::ssize(pipeline.requests()), 6);
  co_return co_await session->exchange(&pipeline, timeout);
}

void StoreInspection::require_service(std::size_t node, const PipelineOutcome& outcome) {
  require(outcome.is_complete, fmt::format("n{} leaves a request without a reply", node + 1));
  require(outcome.failed == 0,
          fmt::format("n{} fails a command, although a majority runs", node + 1));
}

Task<void> StoreInspection::expect_service(std::size_t node, std::size_t bytes) {
  const PipelineOutcome outcome = co_await talk(&session_, node, bytes);
  require_service(node, outcome);
}

Task<void> StoreInspection::keep_busy(std::size_t number) {
  CheckedSession session(env_, store_.clients, workload_,
                         fmt::format("connection {} of the administrator", number + 1));
  for (int round = 0; round < 8; ++round) {
    const PipelineOutcome outcome = co_await talk(&session, number % nodes_, any_commands);
    require_service(number % nodes_, outcome);
  }
}

Task<void> StoreInspection::serve_quietly() {
  const raft::Term term = store_.replicas.latest_term();
  const std::uint64_t connections = store_.machines.connections();
  Scope sessions(env_.executor);
  for (std::size_t number = 0; number < 4; ++number) sessions.spawn(keep_busy(number));
  co_await sessions.join();
  for (std::size_t node = 0; node < nodes_; ++node) co_await check_latency(node);
  co_await pause(link_timeout + leader_timeout);
  require(store_.replicas.latest_term() == term && store_.replicas.has_leader(),
          "the leader loses its role without a fault");
  require(store_.machines.connections() == connections,
          "members lose a connection without a fault");
  for (std::size_t node = 0; node < nodes_; ++node) co_await check_info(node);
  const bool has_backup = co_await console_.back_up(leader());
  require(has_backup, "the leader makes no backup");
}

Task<void> StoreInspection::check_latency(std::size_t node) {
  int slow = 0;  // the client itself pauses in some of them
  for (; slow < 8; ++slow) {
    const TimePoint begin = env_.clock.now();
    co_await expect_service(node);
    if (slow > 0 && env_.clock.now() - begin < heartbeat * 3 / 4) co_return;
  }
  require(false, fmt::format("commands on n{} wait for a heartbeat", node + 1));
}

Task<void> StoreInspection::check_info(std::size_t node) {
  const ConsensusLedger& ledger = store_.replicas.ledger();
  const raft::Index before = ledger.commit_index();
  // Ticks go on while any key has a deadline.
  const auto is_recent = [&](std::string_view index) {
    const std::int64_t number = strict_integer(index).value_or(-1);
    return std::cmp_greater_equal(number, before) &&
           std::cmp_less_equal(number, ledger.commit_index());
  };
  const auto is_true = [&](std::string_view info) {
    return info_value(info, "role") == (node == leader() ? "leader" : "follower") &&
           info_value(info, "term") == std::to_string(store_.replicas.latest_term()) &&
           info_value(info, "leader") == store_.machines.address(leader()) &&
           is_recent(info_value(info, "commit_index")) &&
           is_recent(info_value(info, "applied_index")) && info_value(info, "disk") == "ok";
  };
  std::string info;
  // A write of a client that has given up can still arrive.
  for (int attempt = 0; attempt < 4; ++attempt) {
    info = co_await console_.info(node);
    if (is_true(info)) co_return;
    co_await pause(2 * heartbeat);
  }
  require(false, fmt::format("entry {} is committed, and the INFO of n{} is:\n{}",
                             ledger.commit_index(), node + 1, info));
}

Task<void> StoreInspection::recover() {
  session_.close();
  for (std::size_t node = 0; node < nodes_; ++node) store_.machines.start(node);
  const TimePoint end = env_.clock.now() + 2 * change_time;
  bool is_complete = false;
  while (!is_complete && env_.clock.now() < end && !store_.machines.is_over()) {
    co_await pause(reconnection_time);
    is_complete = co_await console_.restore_members(false);
  }
  require(is_complete, "not all nodes become voters again");
  co_await pause(reconnection_time);
  for (std::size_t node = 0; node < nodes_; ++node) {
    co_await expect_service(node);
    const std::string_view role = node == leader() ? "leader" : "follower";
    co_await expect_info(node, "role", role);
  }
}

}  // namespace piccolo::sim
