#pragma once

// One member of the store. It is the state machine of a `consensus::Driver`, and the database of
// the store's clients.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "monitoring/node_status.hpp"
#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/node/config.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/store.hpp"
#include "replica/contact.hpp"
#include "replica/forwarded_writes.hpp"
#include "replica/parts.hpp"
#include "replica/proposals.hpp"
#include "replica/script_runner.hpp"
#include "replica/sizes.hpp"
#include "replica/waiting_commands.hpp"

namespace piccolo::store {

class Tls;

class Replica final : public Database, private consensus::Machine, private WaitingCommands::Owner {
 public:
  // `config` and `tls` must outlive it. `observer` may be null.
  Replica(Env& env, const NodeConfig& config, Tls& tls, std::string client_address,
          Hello::Announced announced, StoreObserver* observer, ProtocolVersions versions);
  ~Replica() = default;

  // Reads the files. Then run the driver.
  Task<Result<void>> open();
  consensus::Driver& driver() noexcept { return driver_; }

  Task<void> execute(Access access, std::string_view requests, std::size_t count,
                     Reply& replies) override;
  Task<void> backup(Stream& client, Reply& replies) override;
  void listen(KeyspaceListener* listener) override { data_.keyspace.set_listener(listener); }
  Task<std::string> catch_up() override;
  std::string info() override { return info_text(status()); }
  void change_members(std::string_view change, std::string_view address, Reply& replies) override;
  Topology topology() const override;
  Task<Result<void>> next_leader(std::uint64_t term) override;
  void watch_contact(const std::function<void()>& lost) override { contact_->set_listener(lost); }
  void check_contact() override { contact_->check_for_stall(); }
  bool is_cut_off() const override { return contact_->is_cut_off(); }
  void report_contention(Contention here) override { driver_.health().report_contention(here); }
  Contention contention_elsewhere() const override {
    return driver_.health().contention_elsewhere();
  }

  NodeStatus status() const;
  // For the port of the clients to count in.
  ClientCounters& client_counters() noexcept { return statistics_.clients; }

 private:
  // consensus::Machine
  void opened() override;
  void stopped() override { scripts_->cancel(); }
  std::shared_ptr<const std::string> next_entry() override { return proposals_->next_entry(); }
  void proposed(raft::Index index) override { proposals_->proposed(index); }
  bool take_reads() override { return waiting_.take_reads(); }
  void reads_confirmed(raft::Index index) override { waiting_.confirmed(index); }
  void expire_requests() override {
    waiting_.expire(env_.clock.now() - config_.store.request_timeout);
  }
  Task<ForwardResult> execute_forwarded(ForwardedRequest request) override;
  void stepped(const raft::Event& event, const raft::Actions& actions) override {
    contact_->stepped(event, actions);
  }
  void elected() override { proposals_->elected(); }
  void not_leading() override;
  Result<void> apply_committed() override;
  void step_ended(bool is_periodic) override;
  consensus::Versions versions() const override { return {data_.keyspace.data_version()}; }
  consensus::Versions versions_of(std::string_view entry) const override;
  std::optional<std::uint64_t> digest() const override { return data_.keyspace.digest(); }
  bool is_busy() const override { return work_->is_paused(); }
  Task<Result<void>> until_idle() override { return work_->until_finished(); }
  void abandon_work() override { scripts_->cancel(); }
  void begin_snapshot() override { data_.keyspace.begin_snapshot(); }
  Result<bool> next_slice(std::string& slice, std::size_t bytes) override {
    return data_.keyspace.next_slice(slice, bytes);
  }
  void drop_snapshot() override { data_.keyspace.drop_snapshot(); }
  Result<void> clear() override {
    data_.keyspace.clear();
    return {};
  }
  Result<void> restore(std::string_view slice) override { return data_.keyspace.restore(slice); }
  void loaded() override;

  // apply.cpp
  void apply(raft::Index index);
  void execute_entry();
  void finish_entry();
  void review_quota();

  // commands.cpp
  Task<Outcome> execute_once(const Commands& commands);
  Task<Outcome> execute_if_known(raft::ServerId leader, const Commands& commands);
  bool may_raise_version() const;
  raft::ServerId leader_for_commands() const;
  Task<Outcome> execute_at(raft::ServerId leader, const Commands& commands);
  void fail(std::string_view error, std::size_t count, Reply& replies);
  void writes_wait() override { driver_.post(raft::Propose()); }
  void reads_wait() override { driver_.post(raft::Read()); }
  TimePoint now() const override { return env_.clock.now(); }
  bool has_passed(TimePoint deadline) override;

  Env& env_;
  const NodeConfig& config_;
  Tls& tls_;
  StoreObserver* const observer_;
  const std::uint32_t known_version_;  // the newest data version

  const Sizes sizes_;
  AppliedData data_;
  consensus::Driver driver_;
  WaitingCommands waiting_{*this, sizes_.batch_bytes, sizes_.waiting_bytes};
  struct {
    raft::Position at;
    raft::Entry entry;  // the log can drop it during a pause
    std::uint64_t work_before = 0;
    bool has_paused = false;
    std::string unknown = {};  // see `unknown_in_command_entry`
  } applying_;

  // After `open`:
  std::optional<ForwardedWrites> forwarded_;
  std::optional<SlicedWork> work_;  // it uses the members above when it is destroyed
  std::optional<ScriptRunner> scripts_;
  std::optional<Proposals> proposals_;
  std::optional<Contact> contact_;

  bool is_over_quota_ = false;  // as it was last logged
  const TimePoint started_ = env_.clock.now();
  Statistics statistics_;
};

}  // namespace piccolo::store
