// Incidents of a healthy store, and what must happen then.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/node/store/entry_header.hpp"
#include "piccolo/node/store/links.hpp"
#include "piccolo/sim/scenario.hpp"
#include "store/admin/inspection.hpp"

namespace piccolo::sim {
namespace {

// For links that only send.
class IdleHandler final : public store::LinkHandler {
 public:
  void received(raft::Message) override {}
  Task<bool> received(raft::ServerId, store::SnapshotSlice) override { co_return false; }
  Task<store::ForwardResult> execute(raft::ServerId, store::ForwardedRequest) override {
    co_return store::ForwardResult();
  }
  void changed(const store::MemberStatus&) override {}
};

Task<void> run_stranger(Env& env, NodeConfig config, Duration time, std::error_code* end) {
  Task<Result<void>> run = store::run_store(env, std::move(config));
  const Result<void> ended = co_await with_timeout(env.clock, time, std::move(run));
  if (!ended) *end = ended.error();
}

}  // namespace

Task<void> StoreInspection::run_drills() {
  using Drill = Task<void> (StoreInspection::*)();
  using Self = StoreInspection;
  constexpr std::array<Drill, 13> of_members{
      &Self::choose_leader,         &Self::stop_leader,       &Self::kill_leader,
      &Self::silence_member,        &Self::lose_majority,     &Self::remove_dead_member,
      &Self::remove_too_late,       &Self::remove_leader,     &Self::lose_files,
      &Self::lease_over_failover,   &Self::strand_subscriber, &Self::lease_with_fast_leader,
      &Self::discover_over_failover};
  constexpr std::array<Drill, 6> of_data{&Self::compact_log,     &Self::fill_disk,
                                         &Self::meet_stranger,   &Self::meet_newer_member,
                                         &Self::send_large_data, &Self::crowd_for_value};
  constexpr std::array<Drill, 5> of_clients{&Self::await_expiry, &Self::await_expiry,
                                            &Self::read_after_expiry, &Self::read_after_expiry,
                                            &Self::guess_password};
  Task<void> quiet = (this->*of_clients[draws_.below(of_clients.size())])();
  co_await std::move(quiet);
  if (nodes_ >= 3) {
    Task<void> first = (this->*of_members[draws_.below(of_members.size())])();
    co_await std::move(first);
    co_await recover();
  }
  Task<void> second = (this->*of_data[draws_.below(of_data.size())])();
  co_await std::move(second);
  co_await recover();
}

// ---- leaders and members ----

Task<void> StoreInspection::choose_leader() {
  const std::size_t old = leader();
  const std::size_t chosen = follower();
  co_await expect_reply("LEAD", chosen, "OK");
  co_await expect_other_leader(old, leader_timeout / 2, "MEMBER LEAD has no effect");
  require(leader() == chosen, "MEMBER LEAD makes another member the leader");
}

Task<void> StoreInspection::stop_leader() {
  if (draws_.chance(1, 2)) store_.machines.kill(follower());
  co_await pause(heartbeat);
  store_.machines.restart(leader(), leader_timeout);
  co_await expect_other_leader(leader(), leader_timeout / 2,
                               "a leader that is stopped does not hand over");
  co_await pause(2 * leader_timeout);
}

Task<void> StoreInspection::kill_leader() {
  const std::size_t old = leader();
  store_.machines.kill(old);
  co_await expect_other_leader(old, change_time, "no new leader is elected");
  session_.close();
  co_await pause(heartbeat / 2);  // until the members have closed their stale connections
  co_await expect_service(leader());
}

// Its connections stay open.
Task<void> StoreInspection::silence_member() {
  if (!store_.sim.scenario().faults.has(FaultKind::pause)) co_return;
  const raft::Term term = store_.replicas.latest_term();
  const std::size_t silent = follower();
  store_.machines.inject(Pause{static_cast<ProcessId>(silent)}, link_timeout + 2 * leader_timeout);
  co_await expect_reply("LEAD", silent, "OK");
  co_await pause(link_timeout + leader_timeout);
  const std::string info = co_await console_.info(leader());
  require(!info_of_member(info, store_.machines.address(silent)).contains(",state=connected,"),
          "the leader reports a silent member as connected");
  co_await expect_service(leader());
  require(store_.replicas.latest_term() == term, "a silent follower causes an election");
  co_await pause(2 * leader_timeout);
}

Task<void> StoreInspection::lose_majority() {
  const std::size_t last = draws_.chance(3, 4) ? leader() : follower();
  for (std::size_t node = 0; node < nodes_; ++node) {
    if (node != last) store_.machines.kill(node);
  }
  // Each of the two commands can wait for a leader, and then for its entry.
  const Duration timeout = 2 * (2 * request_timeout + leader_timeout);
  // The node closes the first connection when it notices the loss.
  for (const bool may_be_closed : {true, false}) {
    const bool is_connected = co_await session_.connect(last, request_timeout);
    require(is_connected, "without a majority, a node accepts no client");
    Pipeline pipeline = session_.pipeline();
    pipeline.add_set(8);
    pipeline.add_read({"GET", workload_.keys[0]});
    const TimePoint end = env_.clock.now() + timeout;
    const PipelineOutcome outcome = co_await session_.exchange(&pipeline, timeout);
    require(outcome.is_complete || (may_be_closed && env_.clock.now() < end),
            "without a majority, commands wait for longer than their timeout");
    co_await pause(heartbeat);
  }
}

// Kills the nodes after the leader.
void StoreInspection::leave_bare_majority() {
  for (std::size_t down = 1; 2 * down < nodes_; ++down)
    store_.machines.kill((leader() + down) % nodes_);
}

Task<void> StoreInspection::remove_dead_member() {
  const raft::Term term = store_.replicas.latest_term();
  const std::size_t dead = (leader() + 1) % nodes_;
  const std::size_t alive = (leader() + nodes_ - 1) % nodes_;
  leave_bare_majority();
  co_await pause(heartbeat);
  if (nodes_ % 2 == 1) co_await expect_reply("REMOVE", alive, "NOMAJORITY");
  co_await expect_reply("REMOVE", dead, "OK");
  co_await expect_voter(dead, false, "a member that is down is not removed");
  store_.machines.start(dead);
  co_await pause(6 * leader_timeout);
  co_await expect_info(dead, "role", "removed");
  co_await expect_service(alive);
  require(store_.replicas.latest_term() == term, "a removed member disturbs the others");
}

// The majority is lost between the command and the change.
Task<void> StoreInspection::remove_too_late() {
  const std::size_t removed = (leader() + nodes_ - 1) % nodes_;
  co_await expect_reply("REMOVE", removed, "OK");
  leave_bare_majority();
  co_await pause(heartbeat / 2);
  const LoggedEntry* const members = members_of_leader();
  co_await pause(2 * leader_timeout);
  require(nodes_ % 2 == 0 || members_of_leader() == members,
          "a removal leaves no running majority");
}

Task<void> StoreInspection::remove_leader() {
  const std::size_t old = leader();
  co_await expect_reply("REMOVE", old, "OK");
  co_await expect_other_leader(old, change_time, "no new leader follows the one that is removed");
  co_await pause(3 * leader_timeout);
  co_await expect_info(old, "role", "removed");
  if (draws_.chance(1, 2)) store_.machines.replace(old);
}

Task<void> StoreInspection::lose_files() {
  const std::size_t node = draws_.below(nodes_);
  store_.machines.replace(node);
  co_await pause(heartbeat);
  co_await expect_voter(node, true, "a member that has lost its files does not get them again");
}

// ---- data and files ----

std::vector<std::string> StoreInspection::files_of(std::size_t node) const {
  const DiskImage image = take_image_of_process(store_.sim.world(), static_cast<ProcessId>(node));
  std::vector<std::string> paths;
  for (const ChangedFile& file : changed_files(image)) {
    if (file.path.contains("log/") || file.path.contains("snapshots/")) paths.push_back(file.path);
  }
  return paths;
}

// After many times `log_bytes`, nothing old is left on the disk or in memory.
Task<void> StoreInspection::compact_log() {
  std::vector<std::vector<std::string>> old_files(nodes_);
  for (std::size_t node = 0; node < nodes_; ++node) old_files[node] = files_of(node);
  const raft::Index old_entry = store_.replicas.ledger().commit_index();
  for (int write = 0; write < 24; ++write) co_await expect_service(leader(), log_bytes / 2);
  co_await pause(2 * leader_timeout);
  for (std::size_t node = 0; node < nodes_; ++node) {
    for (const std::string& path : files_of(node)) {
      require(std::ranges::count(old_files[node], path) == 0,
              fmt::format("n{} never removes `{}`", node + 1, path));
    }
    // With `buggify`, each heartbeat frees only one.
    const Condition has_freed = [this, node, old_entry] {
      return store_.replicas.member(node).log_base() >= old_entry;
    };
    co_await expect(change_time, has_freed, "a node keeps old entries in memory");
  }
}

Task<void> StoreInspection::fill_disk() {
  if (!store_.sim.scenario().faults.has(FaultKind::full_disk)) co_return;
  const std::size_t full = nodes_ < 3 || draws_.chance(1, 2) ? leader() : follower();
  const std::uint64_t failures = store_.machines.failures();
  const raft::Term term = store_.replicas.latest_term();
  const bool has_relief = nodes_ >= 3;  // the others are a majority
  const bool keeps_leader = !has_relief || full != leader();
  const Duration time = 8 * leader_timeout;
  const TimePoint end = env_.clock.now() + time;
  store_.machines.inject(FullDisk{static_cast<HostId>(full)}, time);
  PipelineOutcome outcome;
  for (int write = 0; write < 12 && outcome.failed == 0; ++write) {
    outcome = co_await talk(&session_, leader(), log_bytes / 2);
    require(outcome.is_complete && outcome.answered > 0 &&
                outcome.failed == (has_relief ? 0 : outcome.without_space),
            "a full disk fails commands, other than writes that no majority can store");
  }
  require(full != leader() || outcome.failed > 0,
          "the leader keeps accepting writes, although its disk is full");
  co_await expect_info(full, "disk", "full");
  co_await console_.back_up(leader());  // it fails, or it is complete
  co_await pause(end - env_.clock.now() + std::chrono::seconds(1));
  co_await expect_info(full, "disk", "ok");
  require(store_.machines.failures() == failures &&
              store_.replicas.latest_term() == term + (keeps_leader ? 0 : 1),
          "a full disk ends a node, or causes a needless election");
}

Address StoreInspection::own_address() const {
  const World& world = store_.sim.world();
  return world.host_address(world.process_host(world.current_process().value_or(0)));
}

// A node on the administrator's host, with a store of its own or with a copy of a member's files.
Task<void> StoreInspection::meet_stranger() {
  World& world = store_.sim.world();
  const ProcessId self = world.current_process().value_or(0);
  const LoggedEntry* const members = members_of_leader();
  const bool is_copy = draws_.chance(1, 2);
  NodeConfig config;
  prepare(config.store);
  config.discovery.bind_host = own_address().to_string();
  const std::string address =
      HostPort(config.discovery.bind_host, config.discovery.bind_port).to_string();
  if (is_copy)
    restore_image_of_process(
        world, self, take_image_of_process(world, static_cast<ProcessId>(draws_.below(nodes_))));
  std::error_code end;
  Scope stranger(env_.executor);
  stranger.spawn(run_stranger(env_, config, 5 * leader_timeout, &end));
  co_await pause(leader_timeout);
  if (!is_copy) co_await console_.change_address(leader(), "ADD", address);
  co_await stranger.join();
  require(members_of_leader() == members, "a node of another store becomes a member");
  require(
      is_copy ? end == Errc::foreign_data : end == std::errc::timed_out,
      fmt::format("a node with {} ends with {}",
                  is_copy ? "a copy of a member's files" : "a store of its own", error_name(end)));
}

// It forwards a write that this version does not know. In the log, that would stop all members.
Task<void> StoreInspection::meet_newer_member() {
  const std::size_t node = draws_.below(nodes_);
  store::Hello hello;
  hello.server = draws_.next() | 1U;
  hello.data_version = store::newest_data_version + 1;
  IdleHandler handler;
  store::Links links(env_, handler, hello);
  links.set_members({HostPort::parse(store_.machines.address(node)).value()});
  Result<Listener> listener = env_.network.listen(Endpoint(own_address(), 0));
  Scope running(env_.executor);
  running.spawn(links.run(std::move(listener.value())));
  co_await pause(heartbeat);
  std::string requests;
  store::append_request(requests, {"DEL", "a"});
  if (draws_.chance(1, 2)) {
    store::append_request(requests, {"LPOP", "a"});
  } else {
    store::append_request(requests, {"SET", "a", "1", "SOON", "10"});
  }
  const raft::ServerId to = store_.replicas.member(node).id();
  const store::ForwardResult result = co_await links.forward(to, true, requests, 2, 2);
  const bool is_refused =
      node == leader() ? result.replies.starts_with("-ERR ") && result.replies.contains("\n-ERR ")
                       : result.outcome == store::ForwardResult::Outcome::not_executed;
  require(is_refused,
          fmt::format("n{} does not refuse an unknown write of another member", node + 1));
  running.cancel();
  co_await running.join();
}

// More than the buffers of the kernels in each direction, before the client reads anything.
Task<void> StoreInspection::send_large_data() {
  const std::size_t node = draws_.below(nodes_);
  const bool is_connected = co_await session_.connect(node, request_timeout);
  require(is_connected, "a node accepts no client");
  Pipeline pipeline = session_.pipeline();
  pipeline.add_set(draws_.between(70'000, 100'000));
  for (int read = 0; read < 3; ++read) pipeline.add_read({"GET", workload_.keys[0]});
  if (draws_.chance(1, 2)) pipeline.add_set(draws_.between(260'000, 300'000));
  pipeline.add_set(8);
  const PipelineOutcome outcome = co_await session_.exchange(&pipeline, change_time);
  require_service(node, outcome);
}

}  // namespace piccolo::sim
