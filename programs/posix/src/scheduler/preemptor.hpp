#pragma once

// Preempts one thread at the points that it passes, as the seed or a fault list says.

#include <csignal>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "piccolo/core/task.hpp"
#include "process/process.hpp"
#include "scheduler/pass_counts.hpp"
#include "scheduler/scheduler.hpp"

namespace piccolo::posix {

class Explanation;

class Preemptor {
 public:
  Preemptor(Process& process, Thread& thread);
  ~Preemptor();
  Preemptor(const Preemptor&) = delete;
  Preemptor& operator=(const Preemptor&) = delete;

  // ---- while the thread runs its code; its memory must be moved in ----
  void prepare_to_run();
  // Executes the instructions that need single steps. Gives `stepped` if the thread can run on.
  CpuStop step() {
    if (resumes_at_ == 0 && host_->explanations.empty()) return {CpuStop::Reason::stepped, {}};
    return step_slowly();
  }
  bool is_breakpoint(const CpuStop& stop) const noexcept {
    return stop.reason == CpuStop::Reason::fault && stop.fault.code == SI_KERNEL &&
           breakpoint() != nullptr;
  }
  // True if the thread has stopped at code with deferred breakpoints, or at a copy of a breakpoint,
  // and can now continue.
  bool repairs(const CpuStop& stop) {
    return stop.reason == CpuStop::Reason::fault && repairs(stop.fault);
  }

  bool waits_at_clocks() const noexcept { return scheduler_.listed.has_clock_points(); }
  // These count a pass. If they return true, call `wait`.
  bool stops_at_breakpoint();
  bool stops_at_call(std::uint64_t call, bool is_after);
  Task<void> wait();

 private:
  // What the threads of a host share, until it reboots.
  struct Host {
    std::optional<Duration> began;  // ids of threads are unique from then on
    Duration delayed_until{0};
    Duration delays_paid_until{0};
    std::uint64_t unobserved = 0;  // preemptions during which no other thread has run yet
    std::uint64_t observations = 0;
    std::vector<std::weak_ptr<Explanation>> explanations;
  };

  bool is_short_tool() const;
  bool samples_code();
  bool has_breakpoints();
  const CodePoint* breakpoint() const noexcept;
  bool repairs(const CpuFault& fault);
  CpuStop step_slowly();
  bool is_in_runtime() const;
  bool is_in_go() const;
  bool note_instruction();
  bool can_race_at(const CodePoint& point) const;
  bool has_rival(bool must_be_runnable) const;
  std::uint64_t count(std::uint64_t key);
  bool is_listed(PointId point);
  bool is_chosen(PointId point, std::uint64_t key, PreemptionRate rate);
  std::size_t record();
  bool begins_stall();
  Duration rest_of_stall() const;
  Task<void> sleep(Duration length);

  Process& process_;
  Thread& thread_;
  Scheduler& scheduler_;
  const std::shared_ptr<Host> host_;
  const bool is_spared_;

  Duration judged_window_{-1};
  bool samples_code_ = false;  // in that window
  Duration window_{-1};
  PassCounts counts_;               // in that window
  std::uint64_t last_count_ = 0;    // of the last point
  std::uint64_t recent_calls_ = 0;  // the last three numbers
  std::uint64_t resumes_at_ = 0;    // a breakpoint that it has counted
  bool is_stalled_ = false;
  piccolo::detail::Preemptions::Made due_;
  std::shared_ptr<Explanation> explanation_;  // of its last preemption
};

}  // namespace piccolo::posix
