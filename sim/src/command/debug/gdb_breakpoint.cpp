#include "command/debug/gdb_breakpoint.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <cstdio>
#include <string_view>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/executor.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {
namespace {

// A row in each line, with tabs between the cells.
struct GdbTable {
  const char* text = nullptr;
  std::size_t size = 0;
};

// The script knows the offsets.
struct GdbLink {
  TimePoint now;
  GdbTable stop;   // kind, the process that is being executed, reason
  GdbTable tasks;  // process, depth from the innermost task, frame, line, function
};

GdbLink link_to_gdb;
GdbBreakpoint* current_breakpoint = nullptr;

}  // namespace

const void* gdb_link() noexcept { return &link_to_gdb; }

GdbBreakpoint::GdbBreakpoint(Sink sink, LogOptions options, std::optional<std::uint64_t> event,
                             std::optional<TimePoint> time, const Run& run)
    : Breakpoint(std::move(sink), std::move(options), event, run), time_(time) {
  current_breakpoint = this;
}

GdbBreakpoint::~GdbBreakpoint() {
  current_breakpoint = nullptr;
  link_to_gdb = {};
}

// An action at that time would be an event of its own, and change the run.
void GdbBreakpoint::recorded(std::uint64_t number, const TraceEvent& event) noexcept {
  if (time_ && event.at >= *time_) {
    link_to_gdb.now = *std::exchange(time_, std::nullopt);
    stop("time", fmt::format("before event {}", number));
  }
  link_to_gdb.now = event.at;
  Breakpoint::recorded(number, event);
}

void GdbBreakpoint::woke(ProcessId process, const Executor& executor) noexcept {
  if (world().running(process)) executors_[process] = &executor;
}

void GdbBreakpoint::stop_at_event() noexcept {
  stop("event", fmt::format("event {}", *wanted_event()));
}

void GdbBreakpoint::run_failed() {
  const WorldFailure& failure = *world().failure();
  link_to_gdb.now = failure.at;
  const bool was_thrown = FailureSource::of(world()).origin == Failure::Origin::exception;
  stop("failure",
       failure_note(failure) + (was_thrown ? "; `catch throw` and `run` stop at the throw" : ""));
}

void GdbBreakpoint::stop(std::string_view kind, std::string_view reason) noexcept {
  const std::optional<ProcessId> process = world().current_process();
  const std::string row =
      fmt::format("{}\t{}\t{}", kind, process ? one_line(world().process_name(*process)) : "",
                  one_line(reason));
  link_to_gdb.stop = {row.data(), row.size()};
  list_tasks();
  static_cast<void>(std::fflush(stdout));
  piccolo_debug_stop();
  link_to_gdb.stop = {};
}

void GdbBreakpoint::list_tasks() {
  tasks_.clear();
  for (const auto& [process, executor] : executors_) {
    if (existing_programs_.contains(process) || !world().running(process)) continue;
    for (const PromiseBase* task : executor->innermost_tasks()) {
      for (int depth = 0; task != nullptr; task = task->parent, ++depth) {
        tasks_ += fmt::format("{}\t{}\t{}\t{}\t{}\n", one_line(world().process_name(process)),
                              depth, task->self.address(), task->line, task->function);
      }
    }
  }
  link_to_gdb.tasks = {tasks_.data(), tasks_.size()};
}

}  // namespace piccolo::sim

[[gnu::noinline]] void piccolo_debug_stop() noexcept {
  asm volatile("" : : "r"(&piccolo::sim::link_to_gdb) : "memory");
}

void piccolo_debug_list_tasks() noexcept {
  if (piccolo::sim::current_breakpoint != nullptr) piccolo::sim::current_breakpoint->list_tasks();
}
