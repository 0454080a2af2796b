#pragma once

// Runs the scripts of the leader's next entry (keyspace/draft.hpp).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "keyspace/script_host.hpp"
#include "replica/parts.hpp"
#include "replica/sliced_work.hpp"
#include "replica/waiting_commands.hpp"

namespace piccolo::store {

class ScriptRunner final : private ScriptHost {
 public:
  ScriptRunner(const ReplicaParts& parts, SlicedWork& work);
  ~ScriptRunner() override { cancel(); }
  ScriptRunner(const ScriptRunner&) = delete;
  ScriptRunner& operator=(const ScriptRunner&) = delete;

  // All entries must be applied, and the batch must stay until this is no longer paused. Both
  // return nothing if it pauses. `needs_entry`: also if nothing changes.
  std::optional<DraftedBatch> start(const WriteBatch& batch, const EntryHeader& header,
                                    bool needs_entry);
  std::optional<DraftedBatch> resume();

  // Meanwhile, the keyspace has tentative data.
  bool is_paused() const noexcept { return is_paused_; }
  // Undoes what is paused, if anything is.
  void cancel() noexcept;

 private:
  void draft(const WriteBatch& batch, const EntryHeader& header, bool needs_entry);
  std::optional<DraftedBatch> take_result();

  bool keep_running(std::uint64_t steps) override;
  Duration running_time() const noexcept override { return work_.running_time(); }
  void log(int level, std::string_view text) override;

  Env& env_;
  Keyspace& keyspace_;
  SlicedWork& work_;
  std::optional<DraftedBatch> result_;
  bool is_paused_ = false;
  bool is_canceled_ = false;
  TimePoint next_log_;  // see `log`
};

}  // namespace piccolo::store
