#pragma once

// The state machine and its clients, as `Driver` sees them. The store implements this interface
// with its keyspace, and the replication library with the user's struct.
//
// The driver calls these functions on the member's thread, and none of them may wait.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/consensus/detail/names.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::consensus {

// What the entries of a log may contain: see `Settings::version` and `Settings::format`.
struct Versions {
  std::uint32_t data = 1;
  std::uint32_t format = 1;
};

class Machine {
 public:
  // The files are open, so all parts of the driver exist from now on.
  virtual void opened() = 0;
  // The driver's tasks have ended.
  virtual void stopped() = 0;

  // ---- the requests of clients ----

  // After the machine has posted `raft::Propose`. Returns the next entry, or null if it has none.
  virtual std::shared_ptr<const std::string> next_entry() = 0;
  // The index of that entry, or 0 if the consensus core has refused it.
  virtual void proposed(raft::Index index) = 0;
  // After the machine has posted `raft::Read`. Returns whether any read is still waiting.
  virtual bool take_reads() = 0;
  // Those reads can be executed when this entry is applied. 0 means that this member does not lead.
  virtual void reads_confirmed(raft::Index index) = 0;
  // Called about once in each leader timeout or more often, even while a step waits for the disk.
  virtual void expire_requests() {}
  // Executes what another member has sent with `Links::forward`.
  virtual Task<ForwardResult> execute_forwarded(ForwardedRequest request) = 0;

  // ---- each step of the consensus core, in this order ----

  // None of the actions has been performed yet.
  virtual void stepped(const raft::Event& /*event*/, const raft::Actions& /*actions*/) {}
  // This member has just become the leader.
  virtual void elected() = 0;
  // This member is not the leader.
  virtual void not_leading() = 0;
  // Applies some committed entries, and calls `Driver::applied` for each. If more are left, it
  // calls `Driver::wake`. An error ends the member.
  virtual Result<void> apply_committed() = 0;
  // `is_periodic` is true about once in two heartbeats.
  virtual void step_ended(bool is_periodic) = 0;

  // ---- the state ----

  // Those of the entries that were applied.
  virtual Versions versions() const = 0;
  // Those of an entry with commands.
  virtual Versions versions_of(std::string_view entry) const = 0;
  // A hash that is equal on all members after the same entry, or nothing if it is unknown.
  virtual std::optional<std::uint64_t> digest() const = 0;
  // False while the digest may be about an earlier state than the one that was loaded.
  virtual bool is_digest_current() const { return true; }
  // Whether it applies no entries for the moment, because it takes a snapshot or compares its
  // state.
  virtual bool is_pausing() const { return false; }

  // ---- snapshots ----

  // While long work is using the state, no snapshot is begun or loaded.
  virtual bool is_busy() const = 0;
  // Waits for that work. Test `is_busy` again afterwards. An error ends the member.
  virtual Task<Result<void>> until_idle() = 0;
  // The state is about to be replaced, so work that has no effect yet can be dropped.
  virtual void abandon_work() {}

  // Begins a snapshot of the present state.
  virtual void begin_snapshot() = 0;
  // Whether `next_slice` may be called. Until then, the machine is busy.
  virtual bool is_snapshot_prepared() const { return true; }
  // Sets `slice` to about so many bytes of it. Returns false at its end.
  virtual Result<bool> next_slice(std::string& slice, std::size_t bytes) = 0;
  // Ends the snapshot, whether or not it is complete.
  virtual void drop_snapshot() = 0;

  // Resets the state. If there is a snapshot, its slices follow, and then `end_restore`, after
  // which the machine may be busy for a while.
  virtual Result<void> clear() = 0;
  virtual Result<void> restore(std::string_view slice) = 0;
  virtual void end_restore() {}
  // The state is complete. The entries up to `Progress::applied` will not be applied here.
  virtual void loaded() = 0;

 protected:
  ~Machine() = default;
};

}  // namespace piccolo::consensus
