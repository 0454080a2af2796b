#include "suite_retries.hpp"

#include <algorithm>
#include <ranges>

namespace piccolo::programs {

SuiteRetries::SuiteRetries(sim::Simulation& simulation, ProcessId suite, Duration recovery_timeout)
    : world_(simulation.world()), suite_(suite), recovery_timeout_(recovery_timeout) {
  world_.add_observer(*this);
  simulation.at_heal([this] { healed_at_ = world_.now(); });
}

void SuiteRetries::program_started(ProcessId process) {
  if (process == suite_) began_ = world_.now();
}

// A service can have a pool of connections that a fault has broken, and each pass may only make it
// replace one of them. Such a pass has made progress.
bool SuiteRetries::has_found_old_break() const {
  if (connections_ == nullptr) return false;
  for (const Connections::Break& each : connections_->breaks() | std::views::reverse) {
    if (each.at < began_) break;
    if (each.delivered < healed_at_) return true;
  }
  return false;
}

// The last pass starts as late as it can, so a service has as long to recover as without a
// back-off.
Duration SuiteRetries::delay_after(int code) {
  constexpr Duration usual = std::chrono::seconds(1);
  constexpr int quick_retries = 3;
  constexpr int doublings_max = 16;
  const Duration took = world_.now() - began_;
  if (code == 0) passed_in_ = took;
  if (code == 0 || !healed_at_ || has_found_old_break()) {
    failures_ = 0;
    return usual;
  }
  const Duration longer = usual * (1 << std::clamp(++failures_ - quick_retries, 0, doublings_max));
  const Duration needed = std::max(passed_in_.value_or(took), took);
  const Duration until_last = *healed_at_ + recovery_timeout_ - needed - usual - world_.now();
  return std::max(std::min(longer, until_last), usual);
}

}  // namespace piccolo::programs
