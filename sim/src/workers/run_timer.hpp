#pragma once

// Measures the runs of one worker process from outside. Its time is the CPU time of the worker,
// plus the time that a run is blocked in a real system call, so a busy machine does not change it.

#include <chrono>
#include <cstdint>

#include "workers/worker_record.hpp"

namespace piccolo::sim {

class RunTimer {
 public:
  struct Sample {
    std::chrono::steady_clock::time_point at;
    Duration cpu_time{0};  // of the process
    bool is_sleeping = false;
  };
  // Call it several times a second.
  void add(const Sample& sample, const WorkerRecord& record) noexcept;

  // Whether the current run has had no event for this long.
  bool hangs(Duration limit) const noexcept { return is_watched_ && total_ - last_event_ > limit; }
  bool has_taken(Duration time) const noexcept { return total_ - start_ > time; }
  // Whether it has taken this long, and still advances.
  bool is_slow(Duration limit) const noexcept;

  Duration total() const noexcept { return total_; }  // of all runs
  std::int64_t run() const noexcept { return run_; }  // `WorkerRecord::since` of the current one
  std::chrono::steady_clock::time_point sampled_at() const noexcept { return last_.at; }

 private:
  Sample last_;
  std::int64_t run_ = 0;
  std::uint64_t heartbeats_ = 0;
  bool is_watched_ = true;
  Duration total_{0};
  Duration start_{0};  // this and the next are values of `total_`
  Duration last_event_{0};
};

}  // namespace piccolo::sim
