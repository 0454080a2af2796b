#pragma once

// When a test suite starts its next pass. That is after a second, unless it keeps failing during
// the recovery. Each pass costs CPU time, so a service that never recovers would otherwise use up
// `--seed-timeout`, and its bug would count as not tested.

#include <optional>

#include "health/health_facts.hpp"

namespace piccolo::programs {

class SuiteRetries final : public Observer {
 public:
  // `simulation` must outlive this.
  SuiteRetries(sim::Simulation& simulation, ProcessId suite, Duration recovery_timeout);

  // Call it once all processes exist. The argument must outlive this.
  void observe(const Connections& connections) noexcept { connections_ = &connections; }
  // For `Executable::next_start`.
  Duration delay_after(int code);

 private:
  void program_started(ProcessId process) override;
  bool has_found_old_break() const;

  World& world_;
  const ProcessId suite_;
  const Duration recovery_timeout_;
  const Connections* connections_ = nullptr;
  std::optional<TimePoint> healed_at_;
  TimePoint began_;                    // the current pass
  std::optional<Duration> passed_in_;  // the time of the last pass that succeeded
  int failures_ = 0;                   // in a row, during the recovery
};

}  // namespace piccolo::programs
