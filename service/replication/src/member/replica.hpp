#pragma once

// The state machine of a `consensus::Driver`, for the library. It batches the commands of clients,
// applies committed entries to a `State`, answers reads and watches, and runs the leader task.
//
// Work that reads the whole state runs on a worker, so that heartbeats go on. Meanwhile the replica
// is busy: it applies no entry and executes no query.
//
// A client retries within its session, so the replica need not find out what has become of a
// command after it has lost the leadership. It answers `unsure`.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "member/group_time.hpp"
#include "member/user_calls.hpp"
#include "member/watches.hpp"
#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/replication/member.hpp"
#include "piccolo/rpc/streams.hpp"
#include "protocol.hpp"
#include "state/state.hpp"

namespace piccolo::replication::detail {

// How the consensus code names this service and its commands. The name must outlive the result.
consensus::Terms terms_for(std::string_view application);

class Replica final : private consensus::Machine {
 public:
  // `options`, `calls` and `observer`, which may be null, must outlive it.
  Replica(Env& env, std::shared_ptr<const MachineType> type, const MemberOptions& options,
          UserCalls& calls, consensus::MemberObserver* observer);
  ~Replica() = default;

  consensus::Driver& driver() noexcept { return driver_; }
  const MachineType& type() const noexcept { return *type_; }
  // Null unless the state is complete.
  const AnyMachine* machine() const noexcept;

  // The handlers of the client port. They need an open driver. `propose` takes the command.
  Task<Result<Answer>> propose(Propose& request);              // commands.cpp
  Task<Result<Answer>> read(const Read& request);              // reads.cpp
  Task<Result<Answer>> poll(const Poll& request);              // polls.cpp
  Task<Result<Answer>> administer(const Administer& request);  // administration.cpp
  Task<Result<void>> backup(const Backup& request, rpc::ServerStream<Backup>& stream);
  Status status() const;  // status.cpp
  Duration standstill() const noexcept { return time_.standstill(); }

 private:
  // Commands that share an entry.
  struct Batch {
    std::vector<LoggedCommand> commands;  // until the entry is made
    std::size_t bytes = 0;
    consensus::Versions needs;  // the newest ones that one of them needs
    raft::Position at;
    bool is_finished = false;
    std::vector<CommandOutcome> outcomes;
    std::optional<Answer> failure;  // instead of the outcomes
    Changes finished;
  };
  // Reads for which the leader asks a majority, once, whether it still leads.
  struct Round {
    std::optional<raft::Index> index;  // as in `reads_confirmed`
    Changes confirmed;
  };

  // replica.cpp
  void opened() override {}
  void stopped() override;
  Task<consensus::ForwardResult> execute_forwarded(consensus::ForwardedRequest request) override;
  void elected() override;
  Result<void> apply_committed() override;
  void apply_next();
  consensus::Versions versions() const override { return versions_; }
  consensus::Versions versions_of(std::string_view entry) const override;
  bool is_busy() const override { return is_busy_ || hashing_; }
  bool is_pausing() const override { return is_busy_ || is_snapshot_live_; }
  void abandon_work() override { hashing_.reset(); }
  Task<Result<void>> until_idle() override;
  void begin_snapshot() override;
  bool is_snapshot_prepared() const override { return snapshot_ != nullptr; }
  Result<bool> next_slice(std::string& slice, std::size_t bytes) override;
  void drop_snapshot() override;
  Result<void> clear() override;
  Result<void> restore(std::string_view slice) override;
  void end_restore() override;
  void loaded() override;
  // Runs `work` on a worker, and then `done` here. `place` is as for `stop`.
  void work_apart(std::string place, std::function<void()> work, std::function<void()> done);
  Task<void> await_work(std::string place, std::function<void()> work, std::function<void()> done);
  // Call it in a `catch` block. It explains the exception in the log, and ends the member. `place`
  // is what was being read or written: "entry 17 of the log".
  std::error_code stop(std::string_view place);

  // comparisons.cpp
  std::optional<std::uint64_t> digest() const override { return state_->digest(); }
  bool is_digest_current() const override { return state_->has_compared(); }
  bool is_comparison_due() const;
  // The entry was applied to the state, and asks for a comparison.
  void compare(raft::Position at, const raft::Entry& entry);
  Task<void> hash_view(std::weak_ptr<StateHash> hashing, raft::Index index, TimePoint began);
  void end_comparison(std::uint64_t hash, TimePoint began);

  // commands.cpp
  std::shared_ptr<const std::string> next_entry() override;
  void proposed(raft::Index index) override;
  void not_leading() override;
  void step_ended(bool is_periodic) override;
  std::optional<Answer> refusal_as_leader(std::string_view application, const Sender& sender) const;
  std::optional<Answer> refusal_of(const LoggedCommand& command, std::uint32_t& since);
  // Raises `since` to the version that the request really needs.
  std::optional<Answer> refusal_of(std::string_view name, bool is_query, std::uint32_t& since,
                                   std::string_view body);
  Answer redirect() const;
  Answer answer_with(std::string reply) const;
  void ask_for_entry();
  static void finish(Batch& batch, std::optional<Answer> failure);

  // reads.cpp
  bool take_reads() override;
  void reads_confirmed(raft::Index index) override;
  // Waits until the state has every command that was committed before the call, and may be read.
  // Returns false if this member does not lead, or is canceled.
  Task<bool> catch_up();
  Answer answer_query(std::size_t query, std::string_view body);

  // polls.cpp
  Task<void> serve_watches();
  std::optional<Answer> answer_if_possible(const Watches::Shared& watch);
  Answer unless_large(Answer answer) const;
  void redirect_watches();

  // ticks.cpp
  bool are_timers_stopped() const;
  TimePoint next_tick() const;
  void plan_tick();

  // leader_task.cpp
  class Tenure;
  bool may_run_leader_task() const;
  Task<void> run_leader_tasks();

  // administration.cpp
  Answer change_members(Administer::Action action, const HostPort& address);
  std::error_code backup_failed(std::string_view place, const std::error_code& why);

  // status.cpp
  std::string_view problem() const;
  std::string problem_of(const consensus::MemberStatus& member) const;
  std::string held_back() const;

  Env& env_;
  const std::shared_ptr<const MachineType> type_;
  const MemberOptions& options_;
  UserCalls& calls_;
  const consensus::Sizes sizes_;
  consensus::Driver driver_;
  GroupTime time_{env_, driver_};

  // Workers share it, so that it outlives a member that stops during their work.
  std::shared_ptr<State> state_;
  consensus::Versions versions_;  // of the state, even while it is loading
  bool is_busy_ = false;
  bool has_stopped_ = false;
  bool is_snapshot_wanted_ = false;     // it can be dropped while a worker prepares it
  Slices snapshot_;                     // null unless one is being written
  bool is_snapshot_live_ = false;       // see `State::is_snapshot_live`
  std::shared_ptr<StateHash> hashing_;  // of a view, while entries are applied
  Changes state_changed_;               // entries were applied, or the replica is no longer busy

  std::deque<std::shared_ptr<Batch>> collected_;
  std::size_t collected_bytes_ = 0;
  std::deque<std::shared_ptr<Batch>> proposed_;  // in the order of their positions
  bool is_entry_wanted_ = false;                 // a `raft::Propose` is waiting
  Duration proposed_time_{0};                    // of the entry that is being proposed
  TimePoint next_comparison_;
  std::uint64_t answered_doubts_ = 0;  // see `DigestCheck::doubts`
  TimePoint no_empty_entry_before_;

  std::shared_ptr<Round> arrived_;
  std::shared_ptr<Round> confirming_;

  Watches watches_;
  bool is_serving_watches_ = false;
  RareLine too_many_watches_{LogLevel::warn};
  TimePoint no_tick_before_;
  RareLine stopped_timers_{LogLevel::warn};
  raft::Term own_term_ = 0;    // the last term that it has begun to lead
  raft::Index own_first_ = 0;  // the first entry of that term
};

}  // namespace piccolo::replication::detail
