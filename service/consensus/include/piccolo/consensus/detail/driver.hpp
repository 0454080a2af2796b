#pragma once

// One member of a Raft group. It connects the consensus core with the disk, the other members and a
// state machine. The store and the replication library both run on it.
//
//   Driver driver(env, settings, sizes, machine, nullptr);
//   Result<void> done = co_await driver.open(security);
//   tasks.spawn(driver.run(std::move(listener)));
//   done = co_await driver.wait_for_end(&tasks);
//
// One task, in step.cpp, passes events to the core one after the other, and performs its actions.
// Everything else only adds events.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "piccolo/consensus/detail/abilities.hpp"
#include "piccolo/consensus/detail/digest_check.hpp"
#include "piccolo/consensus/detail/event_log.hpp"
#include "piccolo/consensus/detail/health.hpp"
#include "piccolo/consensus/detail/leader_known.hpp"
#include "piccolo/consensus/detail/membership.hpp"
#include "piccolo/consensus/detail/parts.hpp"
#include "piccolo/consensus/detail/snapshot_transfer.hpp"
#include "piccolo/consensus/detail/snapshots.hpp"
#include "piccolo/consensus/detail/steady_clock.hpp"
#include "piccolo/consensus/detail/timers.hpp"
#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/metrics.hpp"
#include "piccolo/core/scope.hpp"

namespace piccolo::consensus {

class Driver final : public Steps, private LinkHandler {
 public:
  // `sizes`, `machine` and `observer`, which may be null, must outlive the driver.
  Driver(Env& env, Settings settings, const Sizes& sizes, Machine& machine,
         MemberObserver* observer);
  ~Driver() = default;

  // Reads the files. If it fails, the log says why.
  Task<Result<void>> open(LinkSecurity security);
  // Takes part in the group until it is canceled, until the disk fails, or until it meets an entry
  // that it does not understand. Call it once, as a task of its own.
  Task<void> run(Listener members);
  // Returns the outcome of `run`, which belongs to `tasks`. If the caller is canceled first, a
  // leader makes another member the leader, so that clients need not wait for an election. That
  // takes half a second at most.
  Task<Result<void>> wait_for_end(const Scope* tasks);

  // ---- for the machine ----

  bool post(raft::Event event) override { return events_.try_send(std::move(event)); }
  void spawn(Task<void> task) override {
    if (tasks_ != nullptr) tasks_->spawn(std::move(task));
  }
  void begin_election() override { timers_.expire_election(); }
  void check(const Result<void>& done) override;
  // The first error that was passed to `check`.
  const Result<void>& outcome() const noexcept { return outcome_; }
  // Causes another step, and so another call of `Machine::apply_committed`.
  void wake() { events_.try_send(raft::Durable()); }
  // The machine has applied the next entry. `work` estimates the cost of replaying it.
  void applied(raft::Position at, const raft::Entry& entry, std::uint64_t work);
  // `Machine::digest` has become known without a new entry.
  void digest_found();
  // Logs that this member must stop because an entry has `what`, and returns the error.
  Result<void> refuse_entry(raft::Index index, std::string_view what);

  const Settings& settings() const noexcept { return settings_; }
  const Progress& progress() const noexcept { return progress_; }
  ServerFiles& files() noexcept { return files_; }
  const ServerFiles& files() const noexcept { return files_; }
  Timers& timers() noexcept { return timers_; }
  LeaderKnown& leader_known() noexcept { return leader_known_; }
  bool is_writing_vote() const noexcept { return is_writing_vote_; }
  const DurationHistogram& sync_times() const noexcept { return sync_times_; }

  // These exist from `Machine::opened` on.
  const raft::Raft& raft() const noexcept { return *raft_; }
  bool is_leader() const noexcept { return raft_->role() == raft::Role::leader; }
  Links& links() const noexcept { return *links_; }
  Membership& membership() const noexcept { return *membership_; }
  Abilities& abilities() const noexcept { return *abilities_; }
  const DigestCheck& digests() const noexcept { return *digests_; }
  const EventLog& event_log() const noexcept { return *event_log_; }
  Snapshots& snapshots() const noexcept { return *snapshots_; }
  Health& health() const noexcept { return *health_; }
  SteadyClock& steady_time() const noexcept { return *steady_time_; }
  // The data version and the format of the leader's next entry. As soon as an entry of a version is
  // in the log, it may get committed.
  std::uint32_t version_to_write() const;
  std::uint32_t format_to_write() const;
  // Whether some member holds these two where they are. That does not apply to a new group.
  bool are_versions_held() const;

  // ---- for operators; see status.cpp ----

  // "leader", "follower", "candidate", "learner" or "removed".
  std::string_view role() const;
  // "voter", "learner", or "none" for a server that is not a member yet.
  std::string_view part_of(const MemberStatus& member) const;
  // "self", "connected", or why it is not connected.
  std::string_view state_of(const MemberStatus& member) const;
  // Call it for each backup. Logs and returns a warning if the data may be wrong, and otherwise
  // returns an empty string.
  std::string_view warn_of_disputed_backup() const;

 private:
  // driver.cpp
  Task<Result<void>> take_part(Listener members);
  Task<ForwardResult> execute(raft::ServerId from, ForwardedRequest request) override;

  // hand_over.cpp
  Task<void> hand_over();
  raft::ServerId heir_after_removal() const;

  // step.cpp
  void timer_expired(raft::Event event);
  Task<void> step_forever();
  Task<Result<void>> step(raft::Event event);
  bool complete(raft::Event& event);
  Task<Result<bool>> enter_group(const raft::Event& event);
  void report(const raft::Event& event, const raft::Actions& actions);
  void mark_probes(const raft::Event& event, const raft::Actions& actions) const;
  bool must_store(const raft::Actions& actions) const;
  Task<Result<void>> store_promises(const raft::Actions& actions, SnapshotWriter* content);
  void change_log(const raft::Actions& actions);
  void send(const raft::Message& message);
  void update_parts(const raft::Event& event, const raft::Actions& actions);
  Result<void> apply_and_review(bool is_leader_timeout);
  Result<void> check_entries_after(raft::Index index);
  Task<void> watch_log();
  void check_role();
  Task<void> load_data();

  // versions.cpp
  Versions versions_after(raft::Index index) const;
  bool exceeds_files(Versions versions) const noexcept;
  Task<Result<void>> use_versions(Versions versions);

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
  const Settings settings_;
  const Sizes& sizes_;
  Machine& machine_;
  MemberObserver* const observer_;

  ServerFiles files_;
  Progress progress_;
  Timers timers_;
  Mailbox<raft::Event> events_;
  LeaderKnown leader_known_;

  // After `open`:
  std::optional<raft::Raft> raft_;
  std::unique_ptr<Links> links_;
  std::unique_ptr<Membership> membership_;
  std::unique_ptr<SnapshotTransfer> transfer_;
  std::unique_ptr<Abilities> abilities_;
  std::unique_ptr<DigestCheck> digests_;
  std::unique_ptr<EventLog> event_log_;
  std::unique_ptr<Snapshots> snapshots_;
  std::unique_ptr<Health> health_;
  std::unique_ptr<SteadyClock> steady_time_;

  Scope* tasks_ = nullptr;  // while it runs
  Result<void> outcome_;
  Mailbox<Result<void>> ended_{1};
  raft::Vote durable_vote_;
  bool is_writing_vote_ = false;
  raft::Term last_led_ = 0;
  DurationHistogram sync_times_;
  std::optional<TimePoint> unsynced_since_;  // when the next sync of the log began
};

// What this version does not understand in an entry, apart from its commands, or an empty string. A
// configuration takes effect as soon as it is in the log, and so might an unknown kind of entry.
// Therefore this is checked before the entry is stored.
std::string unknown_in_entry(const raft::Entry& entry);

// Who may be able to reach a port. Without TLS, the members' protocol and that of a replicated
// service's clients let everyone read and change all data. So those ports are only for `anyone` if
// they have TLS, or if the operator has decided against it.
enum class Reach : std::uint8_t { this_machine, anyone };

// Listens on exactly this port, because others know it. `who` is for the log: "members". Fails with
// `Errc::tls_required`, before it opens the port, if the address goes beyond `reach`.
Task<Result<Listener>> listen_at(Env& env, HostPort local, std::string_view who, Reach reach);

// Calls `run`, which runs a member. If its files are damaged and `can_repair` says that there are
// other members, this moves the files aside and calls `run` again. The member then gets the data
// from the others.
Task<Result<void>> run_with_repairs(Env& env, bool can_repair, Duration leader_timeout,
                                    std::function<Task<Result<void>>()> run);

}  // namespace piccolo::consensus
