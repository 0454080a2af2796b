#pragma once

// A fault can leave the client of a test suite unable to work, so that all later cases fail with
// the message of an outage. A circuit breaker does the same for a while. To tell the two apart, the
// seed runs again with the suite paused for a minute.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "piccolo/net_sim/observer.hpp"
#include "piccolo/sim/run_result.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::detail {

// What the runs of one seed tell each other. The world fills it in, and acts on it.
struct LastingOutage {
  enum class Stage : std::uint8_t {
    watch,      // the run may set `suspicion`
    pause,      // the run tests it, sets `is_confirmed`, and ends there
    confirmed,  // the run fails at the end of that pass
  };
  struct Suspicion {
    ProcessId suite = 0;
    std::uint32_t pass = 0;    // from 1
    TimePoint from;            // when the faults before the cases had ended
    bool is_promised = false;  // the suite has `reconnects`, so it would fail the seed
    // The cases that no fault has touched, in their order.
    struct Case {
      std::string key;
      std::string pattern;  // of its message
    };
    std::vector<Case> cases = {};
    std::string detail = {};       // of the failure
    sim::RunWarning warning = {};  // unless `is_promised`
  };
  // The pauses take less than this, and so the faults and the deadlines of that run wait so long.
  static constexpr Duration time_max = std::chrono::hours(1);

  Stage stage = Stage::watch;
  std::optional<Suspicion> suspicion;
  bool is_confirmed = false;
};

inline Duration time_of_pauses(const LastingOutage* outage) noexcept {
  const bool pauses = outage != nullptr && outage->stage == LastingOutage::Stage::pause;
  return pauses ? LastingOutage::time_max : Duration(0);
}

}  // namespace piccolo::detail

namespace piccolo::sim {

bool promises_to_reconnect(const Scenario& scenario);

// Runs a seed. Only a run that `is_shown` may be watched, and only one is.
using OutageRun = std::function<RunResult(piccolo::detail::LastingOutage&, bool is_shown)>;

// The result of the seed, with a warning or a failure if its client never recovers. With
// `shows_last`, the run that is shown is the one whose result is returned, which can take one more.
RunResult with_outages_confirmed(const OutageRun& run, bool shows_last);

}  // namespace piccolo::sim
