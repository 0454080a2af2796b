#pragma once

// The run of `debug`, inside gdb. sim/gdb/piccolo_session.py is the other side.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "command/breakpoint.hpp"

extern "C" {
// gdb has a breakpoint here.
void piccolo_debug_stop() noexcept;
// sim/gdb/piccolo_calls.py runs it to get the tasks at a breakpoint of the user.
void piccolo_debug_list_tasks() noexcept;
}

namespace piccolo::sim {

// What gdb reads.
const void* gdb_link() noexcept;

// Stops at the event, at the time and at the failure. Only one may exist at a time.
class GdbBreakpoint final : public Breakpoint {
 public:
  GdbBreakpoint(Sink sink, LogOptions options, std::optional<std::uint64_t> event,
                std::optional<TimePoint> time, const Run& run);
  ~GdbBreakpoint() override;

  bool has_missed_time() const noexcept { return time_.has_value(); }
  void list_tasks();

 private:
  void recorded(std::uint64_t number, const TraceEvent& event) noexcept override;
  void woke(ProcessId process, const Executor& executor) noexcept override;
  void program_started(ProcessId process) override { existing_programs_.insert(process); }
  void run_failed() override;
  void stop_at_event() noexcept override;
  void stop(std::string_view kind, std::string_view reason) noexcept;

  std::optional<TimePoint> time_;                   // until it is reached
  std::map<ProcessId, const Executor*> executors_;  // of the last start of each process
  std::set<ProcessId> existing_programs_;
  std::string tasks_;
};

}  // namespace piccolo::sim
