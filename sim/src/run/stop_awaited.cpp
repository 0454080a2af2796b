#include "run/stop_awaited.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace piccolo::sim {
namespace {

class AwaitedStop {
 public:
  AwaitedStop(Simulation::Impl& simulation, const RunUntil& run_until)
      : sim_(simulation), world_(simulation.world()), run_until_(run_until) {}

  bool stop() {
    using std::chrono::seconds;
    for (const ProcessId process : sim_.awaited) {
      if (sim_.stop_timeouts.contains(process)) sim_.stop(process);
      if (!sim_.stopping.contains(process)) world_.stop(process);
    }
    const TimePoint start = world_.now();
    const std::optional<Duration>& chosen = sim_.scenario.stop_timeout;
    if (!check_stopped_by(start + chosen.value_or(sim_.stop_patience.value_or(seconds(1)))))
      return false;
    if (!wait_for_programs(start + chosen.value_or(seconds(10)))) return false;
    for (const ProcessId process : sim_.awaited) {
      if (!sim_.stopping.contains(process)) sim_.kill_unstopped(process);
    }
    for (const auto& [process, timeout] : sim_.stop_timeouts) {
      if (!wait_for_programs(start + timeout)) return false;
    }
    return !world_.failure();
  }

 private:
  // The simulation interrupts the world when the last program ends.
  bool wait_for_programs(TimePoint until) {
    while (sim_.is_awaiting_programs()) {
      if (!run_until_(until)) return false;
      if (world_.now() >= until) break;
    }
    return true;
  }

  // The time in which a library drains extends the deadline of its own process, and so does the
  // time in which that process is late.
  bool check_stopped_by(TimePoint deadline) {
    constexpr Duration step = std::chrono::milliseconds(10);
    constexpr Duration extension_max = std::chrono::minutes(2);
    std::vector<Duration> extensions(sim_.awaited.size());
    std::vector<Duration> late_before;
    late_before.reserve(sim_.awaited.size());
    for (const ProcessId process : sim_.awaited) late_before.push_back(world_.time_late(process));
    for (bool waits = true; waits;) {
      const TimePoint now = world_.now();
      if (!wait_for_programs(now < deadline ? std::min(deadline, now + step) : now + step))
        return false;
      waits = false;
      for (std::size_t index = 0; index < extensions.size(); ++index) {
        const ProcessId process = sim_.awaited[index];
        if (!world_.running(process)) continue;
        if (world_.is_draining(process) && extensions[index] < extension_max)
          extensions[index] += step;
        const Duration late = world_.time_late(process) - late_before[index];
        const Duration overdue = world_.now() - deadline - late;
        const bool has_time = overdue < extensions[index] ||
                              (overdue == extensions[index] && world_.is_late(process));
        if (!has_time && !may_stop_later(process)) return false;
        waits = waits || has_time;
      }
    }
    return true;
  }

  // Existing programs may take longer, unless the world has set a time. Others fail the run.
  bool may_stop_later(ProcessId process) {
    if (!sim_.stop_patience && sim_.output.is_existing_program(process)) return true;
    sim_.fail("clean_stop",
              fmt::format("{} did not stop when asked to\n{}", world_.process_name(process),
                          world_.task_tree()),
              true, process);
    return false;
  }

  Simulation::Impl& sim_;
  World& world_;
  const RunUntil& run_until_;
};

}  // namespace

bool stop_awaited(Simulation::Impl& simulation, const RunUntil& run_until) {
  return AwaitedStop(simulation, run_until).stop();
}

}  // namespace piccolo::sim
