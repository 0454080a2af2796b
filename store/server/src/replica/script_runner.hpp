#pragma once

// Runs the scripts of the leader's next entry (keyspace/draft.hpp). It pauses every few
// milliseconds, so that the member keeps sending heartbeats however long a script takes.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "keyspace/script_host.hpp"
#include "replica/parts.hpp"
#include "replica/side_stack.hpp"
#include "replica/waiting_commands.hpp"

namespace piccolo::store {

class ScriptRunner final : private ScriptHost {
 public:
  explicit ScriptRunner(const ReplicaParts& parts);
  ~ScriptRunner() override { cancel(); }
  ScriptRunner(const ScriptRunner&) = delete;
  ScriptRunner& operator=(const ScriptRunner&) = delete;

  // All entries must be applied, and the batch must stay until this is no longer paused. Both
  // return nothing if it pauses. `needs_entry`: also if nothing changes.
  std::optional<DraftedBatch> start(const WriteBatch& batch, const EntryHeader& header,
                                    bool needs_entry);
  std::optional<DraftedBatch> resume();

  // Meanwhile, the keyspace has tentative data.
  bool is_paused() const noexcept { return stack_ && stack_->is_paused(); }
  // Undoes what is paused, if anything is.
  void cancel() noexcept;

 private:
  void draft(const WriteBatch& batch, const EntryHeader& header, bool needs_entry);
  void begin_slice() noexcept;

  bool keep_running(std::uint64_t steps) override;
  Duration running_time() const noexcept override { return running_time_; }
  void log(int level, std::string_view text) override;

  Env& env_;
  const Sizes& sizes_;
  Keyspace& keyspace_;
  std::optional<SideStack> stack_;  // from the first script on
  std::optional<DraftedBatch> result_;
  bool is_canceled_ = false;
  Duration running_time_{};
  TimePoint counted_until_;
  TimePoint slice_began_;
  std::uint64_t slice_steps_ = 0;
  std::uint64_t slice_steps_max_ = 0;
  TimePoint next_log_;  // see `log`
};

}  // namespace piccolo::store
