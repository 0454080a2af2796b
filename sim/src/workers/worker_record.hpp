#pragma once

// The state of a worker process, in memory that it shares with its parent. It is still readable
// after the worker has crashed.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "piccolo/os/busy_thread.hpp"
#include "piccolo/os/shared_value.hpp"
#include "piccolo/sim/detail/log_printer.hpp"
#include "workers/printed_lines.hpp"

namespace piccolo::sim {

struct WorkerRecord {
  static constexpr std::uint64_t none = ~std::uint64_t{0};

  // The process that executes the runs: the worker, or one that a checkpoint has forked.
  struct alignas(std::uint64_t) Running {
    Running(int id, Duration of_others) noexcept
        : process(id), milliseconds(static_cast<std::uint32_t>(of_others.count() / 1'000'000)) {}

    int process;                 // 0 until the first checkpoint
    std::uint32_t milliseconds;  // of CPU time, of all other processes of the worker
  };

  std::atomic<Running> running{Running(0, Duration(0))};
  std::atomic<std::uint64_t> run{none};      // number of the current run
  std::atomic<std::int64_t> since{0};        // its start time: steady clock, nanoseconds
  std::atomic<std::uint64_t> heartbeats{0};  // rises with each event
  std::atomic<bool> is_watched{true};        // false: the run has no heartbeats
  bool lost_socket = false;                  // the run closed the socket of the worker

  // The position of the run. Written when the worker crashes or is told to end.
  std::int64_t virtual_time = 0;  // nanoseconds
  std::uint64_t events = 0;
  std::array<char, 64> process{};  // the process being executed; empty if none
  std::array<char, 64> host{};
  std::size_t frame_count = 0;  // of the stack, innermost first
  std::array<void*, 48> frames{};

  os::BusyThread busy_thread;

  // The last lines of the run's log, if it is kept.
  std::size_t log_bytes = 0;
  std::array<char, 4096> log{};
};
static_assert(std::atomic<std::uint64_t>::is_always_lock_free);

// A record in memory that is shared with processes forked later.
using SharedRecord = os::SharedValue<WorkerRecord>;

// Observes the runs of a worker and writes its record. If the log of a run is not kept, the record
// only gets what existing programs print.
class RunWatch final : public LogPrinter {
 public:
  explicit RunWatch(WorkerRecord& record);

  // Whether to keep the last log lines of the following runs in the record.
  void keep_log(bool keep) noexcept { keeps_log_ = keep; }
  void explain(bool wanted) noexcept { explains_ = wanted; }
  // Call it before each run. Restarts the time after which a run counts as hung.
  // `output`, unless it is null, gets what the programs of that run print.
  void begin(PrintedLines* output = nullptr) noexcept;
  // The same for a run that continues from a checkpoint.
  void resume() noexcept;
  // The same for a run that this does not observe, because it is recorded or in another process.
  void begin_unwatched() noexcept;
  // Writes the position of the run into the record. For signal handlers.
  void note_place() noexcept;

  bool listens() const noexcept override { return keeps_log_; }
  bool wants_explanation() const noexcept override { return explains_; }
  void follow(World& world) override;
  void follow_repetition(World& world) override { world.add_observer(heartbeat_); }
  void program_printed(ProcessId process, std::string_view line) override;

 private:
  // An observer of its own, because the world only calls the watch if the log is kept.
  class Heartbeat final : public Observer {
   public:
    explicit Heartbeat(WorkerRecord& record) noexcept : record_(record) {}
    void settled() override { record_.heartbeats.store(++count_, std::memory_order_relaxed); }

   private:
    WorkerRecord& record_;
    std::uint64_t count_ = 0;
  };

  void keep_line(std::string_view line) noexcept;

  WorkerRecord& record_;
  Heartbeat heartbeat_{record_};
  World* seen_ = nullptr;
  PrintedLines* output_ = nullptr;
  bool keeps_log_ = false;
  bool explains_ = false;
};

}  // namespace piccolo::sim
