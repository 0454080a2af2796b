#include "command/breakpoint.hpp"

#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/os/child_process.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::sim {
namespace {

// Ends its process at the event. If that is an operation on files, it first writes its number.
class OperationFinder final : public RunObserver, private TraceSink {
 public:
  OperationFinder(std::uint64_t event, int output) noexcept : event_(event), output_(output) {}

 private:
  LogLevel level() const noexcept override { return LogLevel::off; }
  void follow(World& world) override { world.watch_trace(this); }

  void recorded(std::uint64_t number, const TraceEvent& event) noexcept override {
    is_reached_ = number == event_;
    if (is_reached_ && event.kind != EventKind::storage) ::_exit(0);
  }
  void storage_begun(ProcessId, const StorageRequest& request) override {
    begun_.push_back(&request);
  }
  void storage_used(ProcessId, std::string_view, const StorageRequest& request,
                    const std::error_code& error) override {
    // The sync of `write_and_sync` began together with its write.
    if (!std::exchange(sync_follows_, request.and_sync && !error)) used_ = &request;
    if (!is_reached_) return;
    std::uint64_t number = begun_.size();
    while (number > 0 && begun_[number - 1] != used_) --number;
    ::_exit(::write(output_, &number, sizeof number) < 0 ? 1 : 0);
  }

  const std::uint64_t event_;
  const int output_;
  std::vector<const void*> begun_;
  const void* used_ = nullptr;
  bool sync_follows_ = false;
  bool is_reached_ = false;
};

// In another process, so that the debugger sees only one run.
std::uint64_t operation_of(std::uint64_t event, const Breakpoint::Run& run) {
  os::Pipe pipe = os::make_pipe();
  const os::ChildProcess child([&] {
    OperationFinder finder(event, pipe.writer.get());
    try {
      run(finder);
    } catch (...) {
      ::_exit(1);  // the parent meets the same exception, and reports it
    }
  });
  const std::string written = os::drain(pipe);
  std::uint64_t number = 0;
  if (written.size() == sizeof number) std::memcpy(&number, written.data(), sizeof number);
  return number;
}

void stop_in_debugger() noexcept {
  static_cast<void>(std::fflush(stdout));  // so that the log is complete up to here
  static_cast<void>(std::raise(SIGTRAP));
}

}  // namespace

Breakpoint::Breakpoint(Sink sink, LogOptions options, std::optional<std::uint64_t> event,
                       const Run& run)
    : LogPrinter(std::move(sink), std::move(options)),
      event_(event),
      operation_(event ? operation_of(*event, run) : 0) {
  forward_trace_to(*this);
}

void Breakpoint::recorded(std::uint64_t number, const TraceEvent& /*event*/) noexcept {
  last_event_ = number;
  if (number == event_ && operation_ == 0) stop_at_event();
}

void Breakpoint::storage_begun(ProcessId /*process*/, const StorageRequest& /*request*/) {
  if (++operations_ == operation_) stop_at_event();
}

void Breakpoint::stop_at_event() noexcept { stop_in_debugger(); }

void Breakpoint::run_failed() {
  if (event_) return;
  note(failure_note(*world().failure()));
  stop_in_debugger();
}

}  // namespace piccolo::sim
