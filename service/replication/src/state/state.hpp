#pragma once

// Everything that the log determines: the user's state machine, the sessions, the time and the
// version. It has no clock, disk or network, so equal entries give equal states.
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
  bool has_session = true;  // otherwise the command was not executed by this entry
  std::string reply;
};

struct StateHash {
  std::uint64_t value = 0;
  std::uint64_t bytes = 0;  // of the encoded state machine
};

// After an exception, the state is incomplete and must not be used.
class State {
 public:
  explicit State(std::shared_ptr<const MachineType> type);

  // Throws `Unreadable` or `MachineFailed`. `outcomes`, unless it is null, gets one for each
  // command. Returns whether the entry compares; if so, call `compared` with the `hash` before the
  // next one.
  bool apply(std::string_view entry, std::vector<CommandOutcome>* outcomes);
  // This reads the whole state, so it belongs on a worker. Throws `MachineFailed`.
  StateHash hash() const;
  void compared(std::uint64_t hash) noexcept;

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
  std::uint64_t commands() const noexcept { return head_.commands; }
  std::size_t sessions() const noexcept { return sessions_.size(); }
  // That of the last comparison. It is unknown for a while after a snapshot of another version.
  std::optional<std::uint64_t> digest() const noexcept { return head_.digest; }
  bool has_changed_since_comparison() const noexcept { return has_changed_ || !head_.digest; }

 private:
  void begin_entry(const Entry& entry);
  CommandOutcome execute(const LoggedCommand& command, const Entry& entry);
  std::string run_command(const LoggedCommand& command, const Entry& entry);
  void restore_head(std::string_view slice);
  void restore_machine(std::string_view slice);

  const std::shared_ptr<const MachineType> type_;
  const std::shared_ptr<AnyMachine> machine_;
  SnapshotHead head_;
  Sessions sessions_;
  bool has_changed_ = true;

  // While a snapshot is restored:
  bool has_head_ = false;
  std::string saved_sessions_;
  std::string saved_fields_;
};

// The version of an entry, or 0 if it cannot be read.
std::uint32_t version_in(std::string_view entry);

}  // namespace piccolo::replication::detail
