#pragma once

// The steps of a value while the run goes on. `choose_steps` later selects those that are told.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "trace/follow/value_path.hpp"

namespace piccolo::sim {

// If a path is too long, the later ranks are omitted first.
enum class StepRank : std::uint8_t { essential, important, useful, minor, unrelated };

struct LoggedStep : PathStep {
  std::size_t number = 0;  // its index in the log
  StepRank rank = StepRank::important;
  std::vector<HostId> hosts = {};  // the sender's and the receiver's, or those that a fault names

  // ---- messages and replies ----
  ConnectionId connection = 0;
  const LoggedStep* request = nullptr;   // of a reply, or of the end of its connection
  const LoggedStep* previous = nullptr;  // the last message that said the same
  std::size_t attempt = 0;               // from 1, if it has the value
  bool needs_reply = false;
  bool is_error = false;
  std::optional<TimePoint> read_at = {};
  const LoggedStep* answer = nullptr;
  // When its sender read the reply, or gave up.
  std::optional<TimePoint> settled_at = {};

  // ---- faults; `connection` is the one that it has reset ----
  FaultKind fault = FaultKind::refuse;
  TimePoint until = {};
  bool has_killed = false;

  // These faults ask them to stop, which takes time.
  bool stops_programs_at(TimePoint now) const noexcept {
    return (fault == FaultKind::recreate || fault == FaultKind::upgrade) && now <= until;
  }
  bool is_answered() const noexcept { return answer != nullptr && !answer->is_unread; }
};

class StepLog {
 public:
  StepLog(World& of, std::string followed) : world(of), value(std::move(followed)) {}

  // At the current time. The reference stays valid.
  LoggedStep& add(PathStep::Kind kind, std::optional<ProcessId> process, std::string text,
                  StepRank rank);
  // Of a message or a line, for `PathStep::text`.
  std::string short_text(std::string_view text) const;
  // The last fault of the host that has ended a process, or may do so now.
  LoggedStep* last_outage(HostId host);
  // Counts a message or file write that has the value, and is no repetition. Returns false if there
  // are too many to log them.
  bool count_occurrence() noexcept { return ++occurrences <= occurrences_max; }

  static constexpr std::size_t occurrences_max = 1000;

  World& world;
  const std::string value;
  std::deque<LoggedStep> steps;
  std::size_t occurrences = 0;
  std::size_t unlogged = 0;  // repetitions
};

}  // namespace piccolo::sim
