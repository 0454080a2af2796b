#include "workers/run_timer.hpp"

#include <algorithm>

namespace piccolo::sim {

void RunTimer::add(const Sample& sample, const WorkerRecord& record) noexcept {
  // After a longer gap, the whole campaign was probably suspended.
  constexpr Duration gap_max = std::chrono::milliseconds(250);
  const std::int64_t run = record.run == WorkerRecord::none ? 0 : record.since.load();
  const std::uint64_t heartbeats = record.heartbeats;
  const bool continues = run != 0 && run == run_;
  is_watched_ = record.is_watched;
  Duration used = std::max(sample.cpu_time - last_.cpu_time, Duration(0));
  if (continues && is_watched_ && sample.is_sleeping)
    used = std::max(used, std::min<Duration>(sample.at - last_.at, gap_max));
  total_ += used;
  if (!continues) start_ = total_;
  if (!continues || heartbeats != heartbeats_) last_event_ = total_;
  run_ = run;
  heartbeats_ = heartbeats;
  last_ = sample;
}

bool RunTimer::is_slow(Duration limit) const noexcept {
  constexpr int cost_of_recording = 5;
  return (is_watched_ ? last_event_ - start_ : (total_ - start_) / cost_of_recording) > limit;
}

}  // namespace piccolo::sim
