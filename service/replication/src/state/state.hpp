#pragma once

// Everything that the log determines: the user's state machine, the sessions, the times and the
// versions. It has no clock, disk or network, so equal entries give equal states.
//
// Members notice a divergence by their digests. At each entry that `compares`, they hash their
// state and the replies since the previous such entry.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/replication/detail/any_machine.hpp"
#include "piccolo/replication/error.hpp"
#include "state/formats.hpp"
#include "state/sessions.hpp"

namespace piccolo::replication::detail {

// This version cannot read an entry or a snapshot. The text says what it has met: "the command
// `X`".
struct Unreadable : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// A function of the user's has thrown an exception. The text names the function and the exception.
struct MachineFailed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct CommandOutcome {
  // Unless there is a reply: `session_expired` if it is unknown whether an earlier entry has
  // executed the command, or `not_executed`.
  std::optional<Error> error;
  std::string reply;
};

// Is told about each call of the user's code while an entry is applied.
class CallObserver {
 public:
  // `request` is the name of a command or query, or empty. Both texts outlive the member.
  virtual void begins(std::string_view function, std::string_view request) noexcept = 0;
  virtual void ends() noexcept = 0;

 protected:
  ~CallObserver() = default;
};

// The hash of a state, which is computed slice by slice.
struct StateHash {
  // Returns false at the end. Throws `MachineFailed`.
  bool add_slice();

  std::uint64_t value = 0;
  std::uint64_t bytes = 0;                    // of the encoded state machine
  std::shared_ptr<const AnyMachine> machine;  // which `slices` reads
  Slices slices;
};

// After an exception, the state is incomplete and must not be used.
class State {
 public:
  // `calls` may be null.
  explicit State(std::shared_ptr<const MachineType> type, CallObserver* calls = nullptr);

  // Throws `Unreadable` or `MachineFailed`. `outcomes`, unless it is null, gets one for each
  // command. Returns whether the entry compares; if so, the digest is unknown until `compared` gets
  // the hash of the state after this entry.
  bool apply(std::string_view entry, std::vector<CommandOutcome>* outcomes);
  // These two read the whole state, so they belong on a worker, and throw `MachineFailed`. The
  // second only begins the work. If `has_views`, entries may be applied while it is finished.
  StateHash hash() const;
  StateHash begin_hash() const;
  void compared(std::uint64_t hash) noexcept;
  bool has_views() const noexcept;

  // Returns a snapshot in slices of about this size; a state machine with sliced snapshots chooses
  // its own. This call belongs on a worker too. It and its result throw `MachineFailed`.
  Slices snapshot(std::size_t slice_bytes) const;
  // Whether the result of `snapshot` reads the state, so that no entry may be applied meanwhile.
  bool is_snapshot_live() const noexcept;
  // Call it on a new state for each slice, and then `end_restore`, which belongs on a worker. Both
  // throw `Unreadable` or `MachineFailed`.
  void restore(std::string_view slice);
  void end_restore();

  const AnyMachine& machine() const noexcept { return *machine_; }
  std::uint32_t version() const noexcept { return head_.version; }
  std::uint32_t format() const noexcept { return head_.format; }
  // That of the last command, but with the times of the last entry.
  Context context() const noexcept {
    return {head_.last_index(), head_.time, head_.version, head_.elapsed};
  }
  // It rises whenever the user's state may have changed.
  std::uint64_t changes() const noexcept { return head_.last_index() + head_.version; }
  std::uint64_t fence_base() const noexcept { return head_.fence_base; }
  // Nothing if no timer is pending, or if this version of the group has no timers.
  std::optional<Duration> next_timer() const noexcept { return next_timer_; }
  std::uint64_t commands() const noexcept { return head_.commands; }
  const Sessions& sessions() const noexcept { return sessions_; }
  // That of the last comparison. It is unknown for a while after a snapshot of another version.
  std::optional<std::uint64_t> digest() const noexcept { return head_.digest; }
  bool has_changed_since_comparison() const noexcept { return has_changed_ || !head_.digest; }
  // Whether that comparison was made here, and did not come with a snapshot.
  bool has_compared() const noexcept { return has_compared_; }

 private:
  void begin_entry(const Entry& entry);
  void run_timer();
  void update_next_timer();
  CommandOutcome execute(const LoggedCommand& command, const Entry& entry);
  CommandOutcome control(Session& session, const LoggedCommand& command);
  WallTime session_time() const noexcept;
  std::string run_command(const LoggedCommand& command, const Entry& entry);
  void restore_head(std::string_view slice);
  void restore_machine(std::string_view slice);

  const std::shared_ptr<const MachineType> type_;
  const std::shared_ptr<AnyMachine> machine_;
  CallObserver* const calls_;
  SnapshotHead head_;
  Sessions sessions_;
  bool has_changed_ = true;
  bool has_compared_ = false;
  std::optional<Duration> next_timer_;
  std::optional<std::uint64_t> next_timer_as_of_;  // a value of `changes`
  std::optional<std::uint64_t> compared_replies_;  // their hash, until that of the state is known

  // While a snapshot is restored:
  bool has_head_ = false;
  std::string saved_sessions_;
  std::string saved_fields_;
};

// The format and the version of an entry. Both are 0 if it cannot be read.
EntryStart start_of(std::string_view entry);

}  // namespace piccolo::replication::detail
