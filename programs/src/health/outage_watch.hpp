#pragma once

// Notices when the cases of a suite keep failing after a fault has ended, and takes each of the
// steps of run/lasting_outage.hpp.

#include <optional>
#include <span>
#include <string>

#include "health_facts.hpp"
#include "output/case_times.hpp"
#include "output/failed_cases.hpp"

namespace piccolo::programs {

class OutageWatch {
 public:
  struct Case {
    std::string key;
    TimeSpan span;
    Duration time{0};                    // as its runner has measured it
    const FailedCase* outage = nullptr;  // null unless it has failed with such a message
    bool is_disturbed = false;           // a fault has hit one of its requests
    bool has_traffic = false;
  };
  struct Pass {
    const RunProcesses::Client& client;
    std::uint32_t number = 0;  // from 1
    TimePoint began;
    std::span<const Case> cases;
    std::span<const TimePoint> disturbances;  // sorted
    bool is_waiting = false;                  // for a connection or a reply, when it ended
  };

  // The arguments must outlive this.
  OutageWatch(sim::Simulation& simulation, const HealthFacts& facts);

  // Only for a pass whose cases have times.
  void pass_ended(const Pass& pass);

 private:
  using Outage = piccolo::detail::LastingOutage;

  void suspect(const Pass& pass);
  std::optional<TimePoint> end_of_faults(const Pass& pass, TimePoint before) const;
  bool is_during_fault(const Pass& pass, const Case& each) const;
  static bool still_fails(const Pass& pass, const Outage::Suspicion& suspicion);

  sim::Simulation& simulation_;
  const HealthFacts& facts_;
  Outage* const outage_;
};

}  // namespace piccolo::programs
