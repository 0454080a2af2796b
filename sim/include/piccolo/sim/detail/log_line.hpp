#pragma once

// One line of the log of a run, before it is printed, searched or drawn.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/core/logger.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo::sim {

enum class LineKind : std::uint8_t {
  note,      // about the run as a whole
  fault,     // a fault begins or ends
  process,   // started, ended, killed
  log,       // written by a program
  listen,    // this and the following kinds: calls between a program and its kernel
  connect,   // connecting, connected, accepted, connect failed
  stream,    // end of stream, failed operation, closed
  data,      // bytes read or written
  datagram,  // sent or received
  storage,   // an operation on files
};
std::string_view line_kind_name(LineKind kind) noexcept;

// Events that a picture of the run shows in a special way.
enum class LineMark : std::uint8_t {
  none,
  started,
  ended,
  killed,
  refused,
  synced,  // a file or a folder
  failed,  // an operation on files
  undone,  // a change of a file, by a power loss
  state,   // all that a process has published, after a change
};

struct LogLine {
  TimePoint at;
  std::uint64_t event = 0;  // number of the last trace event before the line
  LineKind kind = LineKind::note;
  LogLevel level = LogLevel::debug;        // for `LineKind::log`
  std::optional<ProcessId> process;        // none: the run as a whole
  std::optional<ConnectionId> connection;  // for `connect` (once it exists), `stream` and `data`
  std::string text;                        // one line
  LineMark mark = LineMark::none;
  bool has_message = false;  // it shows a text of `Simulation::describe_messages`; not in files
  bool is_routine = false;   // about a process, but too frequent for a list of faults; not in files
  bool is_request_or_reply = false;  // a message is sent that is not just a hello or a heartbeat
};

// The text as it is printed: faults, warnings and errors have a prefix.
std::string printed_text(const LogLine& line);

// "    1.204000  n1    text"; `who` is "*" for the run as a whole.
std::string format_log_line(TimePoint at, std::string_view who, std::string_view text);

}  // namespace piccolo::sim
