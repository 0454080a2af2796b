#pragma once

// The steps of a value while the run goes on. `choose_steps` later selects those that are told.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "trace/follow/run_faults.hpp"
#include "trace/follow/value_forms.hpp"
#include "trace/follow/value_path.hpp"

namespace piccolo::sim {

// If a path is too long, the later ranks are omitted first. The first is never omitted, and the
// last never shown.
enum class StepRank : std::uint8_t { needed, essential, important, useful, minor, unrelated };

struct LoggedStep : PathStep {
  std::size_t number = 0;         // its index in the log
  std::size_t faults_before = 0;  // that had begun
  StepRank rank = StepRank::important;
  ProcessId process = 0;
  std::vector<HostId> hosts = {};  // of that process, and of the receiver

  // ---- messages and replies ----
  ConnectionId connection = 0;
  TimePoint opened_at = {};  // its connection
  std::optional<ProcessId> receiver = {};
  const LoggedStep* request = nullptr;   // of a reply, or of the end of its connection
  const LoggedStep* previous = nullptr;  // the last message that said the same
  std::size_t attempt = 0;               // from 1, if it has the value
  bool is_from_server = false;
  bool is_binary = false;
  bool needs_reply = false;
  bool is_error = false;
  std::uint64_t stream_offset = 0;  // of its first byte
  bool is_partly_read = false;
  std::optional<TimePoint> read_at = {};
  const LoggedStep* answer = nullptr;
  // When its sender read the reply, or gave up.
  std::optional<TimePoint> settled_at = {};

  bool is_sent() const noexcept { return kind == Kind::message || kind == Kind::reply; }
  bool is_answered() const noexcept { return answer != nullptr && !answer->is_unread; }
  bool has_failed() const noexcept {
    return is_unread || (needs_reply && (!is_answered() || answer->is_error));
  }
  void add_remark(std::string_view more);
};

class StepLog {
 public:
  // A fault that has met the value.
  struct Hit {
    StepRank rank = StepRank::unrelated;
    std::string remark = {};
    std::string disk_change = {};           // of a file that still has the value
    bool has_own_step = false;              // that tells what it has done to a file
    std::set<HostId> hosts_with_copy = {};  // in a file, when it ended their processes
  };

  StepLog(World& of, const RunFaults& of_run, const std::string& followed)
      : world(of), faults(of_run), value(followed), forms(followed) {}

  // At the current time. The reference stays valid.
  LoggedStep& add(PathStep::Kind kind, ProcessId process, std::string text, StepRank rank);
  // Shows the fault with at least this rank.
  Hit& hit(const RunFault& fault, StepRank rank);
  // Of a message or a line, for `PathStep::text`.
  std::string short_text(std::string_view text) const;
  // Counts a message or file write that has the value, and is no repetition. Returns false if there
  // are too many to log them.
  bool count_occurrence() noexcept { return ++occurrences <= occurrences_max; }

  static constexpr std::size_t occurrences_max = 1000;

  World& world;
  const RunFaults& faults;
  const std::string value;
  const ValueForms forms;
  std::deque<LoggedStep> steps;
  std::map<std::size_t, Hit> hits;  // by the numbers of the faults
  std::size_t occurrences = 0;
  std::size_t unlogged = 0;  // repetitions
};

// "`data/log`"
std::string quoted_file(std::string_view path);
std::optional<HostId> host_at(const World& world, ProcessId from, const Endpoint& endpoint);

}  // namespace piccolo::sim
