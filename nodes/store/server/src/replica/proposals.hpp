#pragma once

// The entries that a leader makes of the waiting writes. Their headers raise the data version and
// move the store time.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "piccolo/node/store/entry_header.hpp"
#include "replica/parts.hpp"
#include "replica/script_runner.hpp"
#include "replica/waiting_commands.hpp"

namespace piccolo::store {

class Proposals {
 public:
  Proposals(const ReplicaParts& parts, WaitingCommands& waiting, SlicedWork& work,
            ScriptRunner& scripts);

  // This member has just become the leader.
  void elected();
  TimePoint elected_at() const noexcept { return elected_at_; }
  void applied(raft::Index index) noexcept;

  // The waiting writes, or a tick; null if there is nothing to propose, or not yet.
  std::shared_ptr<const std::string> next_entry();
  // `index`: of the entry from `next_entry`. 0: it was refused.
  void proposed(raft::Index index);
  // Asks for a `Propose` when the next tick is due.
  void plan_tick();
  // Those that are confirmed, with the present time.
  void execute_reads();

 private:
  std::shared_ptr<const std::string> entry_of_scripts(std::optional<DraftedBatch> drafted);
  bool is_turn_of_scripts() const;
  TimePoint next_expiry() const;
  TimePoint next_tick() const;
  std::int64_t uncounted_ms(TimePoint now) const noexcept;
  TimePoint moment_of(std::int64_t time_ms) const noexcept;

  Env& env_;
  const StoreConfig& config_;
  const Sizes& sizes_;
  StoreObserver* const observer_;
  const consensus::Driver& driver_;
  const consensus::Progress& progress_;
  const raft::Raft& raft_;
  consensus::SteadyClock& clock_;
  consensus::Steps& steps_;
  AppliedData& data_;
  WaitingCommands& waiting_;
  consensus::Timers& timers_;
  SlicedWork& work_;
  ScriptRunner& scripts_;
  const consensus::Abilities& abilities_;
  const consensus::Snapshots& snapshots_;
  const consensus::Health& health_;
  const std::uint32_t known_version_;

  // Since it was last elected:
  TimePoint elected_at_;
  raft::Index own_first_ = 0;  // entry
  struct {
    raft::Index index = 0;
    TimePoint at;
  } last_header_;
  std::int64_t inherited_ms_ = 0;  // the store time before its first entry
  struct Proposal {
    std::optional<EntryHeader> header;
    bool is_tick = false;
    std::string scripts;  // for the observer: the requests of which the entry has the effects
  };
  Proposal proposing_;
  TimePoint no_tick_before_;
  bool has_read_paused_ = false;  // since scripts last began
};

}  // namespace piccolo::store
