#pragma once

// The invariant `inspection`: what the manual promises of a healthy store on a fast network. During
// faults, a timeout or an election can always have a good reason. Here it cannot. First the store
// must serve clients without any failure. Then come drills, each with one incident.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/config.hpp"
#include "store/admin/console.hpp"
#include "store/workload/checked_session.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

class StoreInspection {
 public:
  // Sets the timeouts and sizes that an inspection needs.
  static void prepare(StoreConfig& config);

  StoreInspection(Env& env, AdministeredStore& store, StoreWorkload& workload);

  // Call it after the faults have ended on all hosts, when all nodes are voters.
  Task<void> run();

 private:
  static constexpr Duration heartbeat = std::chrono::milliseconds(100);
  static constexpr Duration leader_timeout = 5 * heartbeat;
  static constexpr Duration request_timeout = 2 * leader_timeout;
  static constexpr Duration link_timeout = std::chrono::seconds(2);  // for a silent connection
  static constexpr Duration reconnection_time = std::chrono::milliseconds(700);
  static constexpr Duration change_time = 20 * leader_timeout;  // for a few elections or changes
  static constexpr std::size_t log_bytes = 2000;
  static constexpr std::size_t client_buffer_bytes = std::size_t{2} << 20U;
  static constexpr std::size_t any_commands = 0;  // for `talk`

  // inspection.cpp
  void require(bool holds, std::string_view complaint);
  std::size_t leader() const noexcept { return store_.replicas.latest_leader(); }
  std::size_t follower();
  bool is_voter(std::size_t node) const;
  const LoggedEntry* members_of_leader() const;
  Task<void> pause(Duration time);
  Task<void> expect(Duration within, Condition comes_true, const char* complaint);
  Task<void> expect_other_leader(std::size_t old, Duration within, const char* complaint);
  Task<void> expect_voter(std::size_t node, bool votes, const char* complaint);
  Task<void> expect_reply(std::string_view action, std::size_t node, std::string_view expected);
  Task<void> expect_info(std::size_t node, std::string_view name, std::string_view value);
  // A write of so many bytes, and reads.
  Task<PipelineOutcome> talk(CheckedSession* session, std::size_t node, std::size_t bytes);
  Task<void> expect_service(std::size_t node, std::size_t bytes = 8);
  void require_service(std::size_t node, const PipelineOutcome& outcome);
  Task<void> keep_busy(std::size_t number);
  Task<void> serve_quietly();
  Task<void> check_latency(std::size_t node);
  Task<void> check_info(std::size_t node);
  Task<void> recover();

  // drills.cpp
  Task<void> run_drills();
  std::vector<std::string> files_of(std::size_t node) const;
  Address own_address() const;
  Task<void> compact_log();
  Task<void> fill_disk();
  Task<void> meet_stranger();
  Task<void> meet_newer_member();
  Task<void> send_large_data();
  // These need three nodes.
  Task<void> choose_leader();
  Task<void> stop_leader();
  Task<void> kill_leader();
  Task<void> silence_member();
  Task<void> lose_majority();
  Task<void> remove_dead_member();
  Task<void> remove_too_late();
  Task<void> remove_leader();
  Task<void> lose_files();
  void leave_bare_majority();

  // client_drills.cpp
  Task<store::ReplyValue> expect_answer(std::size_t node, CommandWords words);
  Task<TimePoint> take_lease(Duration life);  // returns when it is due at the latest
  Task<void> await_expiry();
  Task<void> read_after_expiry();
  Task<void> guess_password();
  Task<void> crowd_for_value();
  // These need three nodes.
  Task<void> lease_over_failover();
  Task<void> lease_with_fast_leader();
  Task<void> strand_subscriber();

  // discovery_drills.cpp
  Task<std::vector<store::ReplyValue>> ask(StoreConnection* connection, std::size_t node,
                                           std::string requests, std::size_t count);
  Task<void> expect_master(std::size_t node, bool has_one);
  Task<void> discover_over_failover();

  Env& env_;
  AdministeredStore& store_;
  StoreWorkload& workload_;
  const std::size_t nodes_;
  Draws draws_;
  AdminConsole console_;
  CheckedSession session_;
};

}  // namespace piccolo::sim
