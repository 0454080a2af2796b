#pragma once

// One member of the store: connects the consensus core with the disk, the other members, the data
// and the clients.
//
// `step.cpp` has the heart: one task that passes events to the core, one after the other, and
// performs its actions. Everything else only adds events.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "monitoring/node_status.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/raft/raft.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/links.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/node/store/store.hpp"
#include "replica/abilities.hpp"
#include "replica/contact.hpp"
#include "replica/digest_check.hpp"
#include "replica/event_log.hpp"
#include "replica/forwarded_writes.hpp"
#include "replica/health.hpp"
#include "replica/leader_known.hpp"
#include "replica/membership.hpp"
#include "replica/parts.hpp"
#include "replica/proposals.hpp"
#include "replica/script_runner.hpp"
#include "replica/sizes.hpp"
#include "replica/snapshot_transfer.hpp"
#include "replica/snapshots.hpp"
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

  // Reads the files. Then call `run` once. `tls` must outlive it.
  Task<Result<void>> open(Tls* tls, const Hello::Announced& announced);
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
  void listen(KeyspaceListener* listener) override { data_.keyspace.set_listener(listener); }
  Task<std::string> catch_up() override;
  std::string info() override { return info_text(status()); }
  void change_members(std::string_view change, std::string_view address, Reply& replies) override {
    membership_->change(change, address, replies);
  }
  Topology topology() const override;
  Task<Result<void>> next_leader(std::uint64_t term) override;
  void watch_contact(const std::function<void()>& lost) override { contact_->set_listener(lost); }
  void check_contact() override { contact_->check_for_stall(); }
  bool is_cut_off() const override { return contact_->is_cut_off(); }
  void report_contention(Contention here) override { health_->report_contention(here); }
  Contention contention_elsewhere() const override { return health_->contention_elsewhere(); }

  NodeStatus status() const;
  // For the port of the clients to count in.
  ClientCounters& client_counters() noexcept { return statistics_.clients; }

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
  void execute_entry();
  void finish_entry();
  Task<void> watch_log();
  void wake() { events_.try_send(raft::Durable()); }
  void check_role();
  std::uint32_t version_after(raft::Index index) const;
  Task<Result<void>> use_data_version(std::uint32_t version);
  Task<void> load_data();

  // commands.cpp
  Task<Outcome> execute_once(const Commands& commands);
  Task<Outcome> execute_if_known(raft::ServerId leader, const Commands& commands);
  bool may_raise_version() const;
  raft::ServerId leader_for_commands() const;
  Task<Outcome> execute_at(raft::ServerId leader, const Commands& commands);
  Task<ForwardResult> execute(raft::ServerId from, ForwardedRequest request) override;
  void fail(std::string_view error, std::size_t count, Reply& replies);
  void writes_wait() override { events_.try_send(raft::Propose()); }
  void reads_wait() override { events_.try_send(raft::Read()); }
  TimePoint now() const override { return env_.clock.now(); }
  bool has_passed(TimePoint deadline) override;

  // Steps
  bool post(raft::Event event) override { return events_.try_send(std::move(event)); }
  void spawn(Task<void> task) override {
    if (tasks_ != nullptr) tasks_->spawn(std::move(task));
  }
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
  AppliedData data_;
  Timers timers_;
  Mailbox<raft::Event> events_;
  WaitingCommands waiting_{*this, sizes_.batch_bytes, sizes_.waiting_bytes};
  LeaderKnown leader_known_;
  struct {
    raft::Position at;
    raft::Entry entry;  // the log can drop it during a pause
    std::uint64_t work_before = 0;
    bool has_paused = false;
    std::string unknown = {};  // see `unknown_in_command_entry`
  } applying_;

  // After `open`:
  const Tls* tls_ = nullptr;
  Hello::Announced announced_;
  std::optional<raft::Raft> raft_;
  std::unique_ptr<Links> links_;
  std::optional<Membership> membership_;
  std::optional<SnapshotTransfer> transfer_;
  std::optional<ForwardedWrites> forwarded_;
  std::optional<Abilities> abilities_;
  std::optional<DigestCheck> digests_;
  std::optional<EventLog> event_log_;
  std::optional<SlicedWork> work_;  // it uses the members above when it is destroyed
  std::optional<ScriptRunner> scripts_;
  std::optional<Snapshots> snapshots_;
  std::optional<Health> health_;
  std::optional<Proposals> proposals_;
  std::optional<Contact> contact_;

  Scope* tasks_ = nullptr;  // while it runs
  Result<void> outcome_;
  bool is_writing_vote_ = false;
  const TimePoint started_ = env_.clock.now();
  Statistics statistics_;
};

}  // namespace piccolo::store
