#pragma once

// One member of the store: connects the consensus core with the disk, the other members, the data
// and the clients.
//
// `step.cpp` has the heart: one task that passes events to the core, one after the other, and
// performs its actions. Everything else only adds events.

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "monitoring/node_status.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/links.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/node/store/store.hpp"
#include "replica/abilities.hpp"
#include "replica/clock_check.hpp"
#include "replica/digest_check.hpp"
#include "replica/event_log.hpp"
#include "replica/forwarded_writes.hpp"
#include "replica/leader_known.hpp"
#include "replica/membership.hpp"
#include "replica/parts.hpp"
#include "replica/sizes.hpp"
#include "replica/snapshot_transfer.hpp"
#include "replica/store_clock.hpp"
#include "replica/timers.hpp"
#include "replica/waiting_commands.hpp"

namespace piccolo::store {

class Replica final : public Database,
                      private LinkHandler,
                      private Steps,
                      private WaitingCommands::Owner {
 public:
  // `observer` may be null.
  Replica(Env& env, const NodeConfig& config, std::string client_address, StoreObserver* observer,
          ProtocolVersions versions);
  ~Replica() = default;

  // Reads the files. Then call `run` once. `tls` is for the links, and may be null.
  Task<Result<void>> open(Tls* tls);
  // Takes part in the cluster until canceled, until the disk fails, or until it meets an entry that
  // it does not understand.
  Task<Result<void>> run(Listener members);

  // If it is the leader, makes another member the leader, so that clients need not wait for an
  // election when this one ends. Takes half a second at most, and ends early if no other member
  // runs.
  Task<void> hand_over();

  Task<void> execute(Access access, std::string_view requests, std::size_t count,
                     Reply& replies) override;
  Task<void> backup(Stream& client, Reply& replies) override;
  void listen(KeyspaceListener* listener) override { keyspace_.set_listener(listener); }
  Task<std::string> catch_up() override;
  std::string info() override { return info_text(status()); }
  void change_members(std::string_view change, std::string_view address, Reply& replies) override {
    membership_->change(change, address, replies);
  }
  void report_contention(Contention here) override;
  Contention contention_elsewhere() const override { return contention_elsewhere_; }

  NodeStatus status() const;
  // For the port of the clients to count in.
  ClientCounters& client_counters() noexcept { return client_counters_; }

 private:
  // step.cpp
  void timer_expired(raft::Event event);
  Task<void> step_forever();
  Task<Result<void>> step(raft::Event event);
  bool complete(raft::Event& event);
  void mark_probes(const raft::Event& event, const raft::Actions& actions) const;
  void perform(const raft::Actions& actions);
  Result<void> check_entries_after(raft::Index index);
  Result<void> refuse_entry(raft::Index index, std::string_view what);
  Result<void> apply_committed();
  void apply(raft::Index index);
  Task<void> watch_log();
  void wake() { events_.try_send(raft::Durable()); }
  void check_role();

  // commands.cpp
  Task<Outcome> execute_once(bool writes, std::string_view requests, std::size_t count,
                             Reply& replies);
  Task<Outcome> execute_if_known(raft::ServerId leader, bool writes, std::string_view requests,
                                 std::size_t count, Reply& replies);
  bool may_raise_version() const;
  Task<Outcome> execute_at(raft::ServerId leader, bool writes, std::string_view requests,
                           std::size_t count, Reply& replies);
  Task<ForwardResult> execute(raft::ServerId from, ForwardedRequest request) override;
  void fail(std::string_view error, std::size_t count, Reply& replies);
  void writes_wait() override { events_.try_send(raft::Propose()); }
  void reads_wait() override { events_.try_send(raft::Read()); }
  TimePoint now() const override { return env_.clock.now(); }

  // ticks.cpp
  std::uint32_t version_to_write() const;
  std::uint32_t version_after(raft::Index index) const;
  Task<Result<void>> use_data_version(std::uint32_t version);
  std::shared_ptr<const std::string> next_entry();
  void proposed(raft::Index index);
  TimePoint next_expiry() const;
  TimePoint next_tick() const;
  void plan_tick();
  void execute_reads();
  void check_clocks();
  Task<void> ask_for_clock(raft::ServerId server);
  bool tell_clock(const ForwardedRequest& request, Reply& replies) const;

  // health.cpp
  void review_if_due();
  void review_health();
  void review_contention(TimePoint now);
  bool is_log_too_long() const;
  bool can_write() const;
  bool store_can_write() const { return can_write() && !is_majority_full_; }
  bool is_disk_stalled();
  void review_leadership();
  raft::ServerId leader_for_commands() const;

  // snapshots.cpp
  std::uint64_t snapshot_interval() const { return config_.store.log_bytes + snapshot_bytes_ / 4; }
  void snapshot_if_due();
  Task<void> take_snapshot();
  Task<Result<void>> write_snapshot();
  raft::Index last_unneeded(raft::Index last_included) const;
  Task<void> load_data();
  Task<Result<void>> load_snapshot();

  // backup.cpp
  Task<bool> snapshot_through(raft::Index index);

  // hand_over.cpp
  raft::ServerId successor() const;

  // Steps
  bool post(raft::Event event) override { return events_.try_send(std::move(event)); }
  void begin_election() override { timers_.expire_election(); }
  void check(const Result<void>& done) override;

  // LinkHandler
  void received(raft::Message message) override;
  void receiving(raft::ServerId from) override { events_.try_send(raft::Receiving{from}); }
  Task<bool> received(raft::ServerId from, SnapshotSlice slice) override {
    return transfer_->receive(from, std::move(slice));
  }
  void changed(const MemberStatus& member) override {
    event_log_->log_connection(member);
    membership_->changed(member);
  }

  Env& env_;
  const NodeConfig& config_;
  const std::string client_address_;
  StoreObserver* const observer_;
  const ProtocolVersions versions_;    // of the protocol between the members
  const std::uint32_t known_version_;  // the newest data version

  const Sizes sizes_;
  ServerFiles files_;
  Keyspace keyspace_;
  std::optional<raft::Raft> raft_;
  std::unique_ptr<Links> links_;
  std::optional<Membership> membership_;
  std::optional<SnapshotTransfer> transfer_;
  std::optional<ForwardedWrites> forwarded_;
  std::optional<Abilities> abilities_;
  std::optional<DigestCheck> digests_;
  std::optional<EventLog> event_log_;
  Timers timers_;
  Mailbox<raft::Event> events_;
  WaitingCommands waiting_{*this, sizes_.batch_bytes};
  LeaderKnown leader_known_;
  Scope* tasks_ = nullptr;  // while it runs
  Result<void> outcome_;

  raft::Index applied_ = 0;  // the data is the result of the entries up to here
  bool is_loading_ = false;  // the data comes from the snapshot on disk, and is not complete yet
  bool is_taking_snapshot_ = false;
  std::uint64_t snapshot_bytes_ = 0;  // size of the last one
  bool has_snapshot_failed_ = false;  // the last one, for lack of space
  TimePoint no_snapshot_before_;
  RareLine no_snapshot_{LogLevel::warn};

  // Since it was last elected:
  struct Moment {
    raft::Index index = 0;
    TimePoint at;
  };
  raft::Term last_led_ = 0;
  TimePoint elected_at_;
  raft::Index own_first_ = 0;  // entry
  Moment last_header_;
  StoreClock clock_;
  ClockCheck clock_check_{config_.store.leader_timeout};
  std::set<raft::ServerId> asked_for_clock_;
  struct Proposal {
    bool has_header = false;
    bool is_tick = false;
    std::int64_t elapsed_ms = 0;
  };
  Proposal proposing_;
  TimePoint no_tick_before_;

  MemberHealth health_;  // as announced
  TimePoint next_review_;
  TimePoint next_digest_;
  Moment disk_progress_;
  bool is_writing_vote_ = false;
  bool is_majority_full_ = false;  // as the leader sees it
  TimePoint no_step_down_before_;
  RareLine stepping_down_{LogLevel::warn};
  Contention contention_here_ = Contention::none;
  TimePoint contention_until_;
  Contention contention_elsewhere_ = Contention::none;

  const TimePoint started_ = env_.clock.now();
  ClientCounters client_counters_;
  std::uint64_t failed_commands_ = 0;
};

}  // namespace piccolo::store
