#pragma once

// What a test suite does in one pass without faults. Paced seeds and the sweep place their faults
// by it.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "faults/suite_sweep.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo::detail {

// One occurrence of `steps::request`.
struct ServedRequest {
  TimePoint at;
  HostId caller = 0;
  HostId server = 0;
};

struct SuitePass {
  struct Link {
    HostId caller = 0;
    HostId server = 0;
    std::uint64_t requests = 0;
  };
  struct Case {
    std::uint64_t position = 0;                  // in the order in which the cases ran
    std::vector<std::uint64_t> requests_before;  // by server; empty if that is not known
  };

  Duration time{0};
  std::vector<Link> links;
  std::map<std::string, Case> cases;  // by a key that only the world knows; empty without `results`
  std::uint32_t affordable_passes = 1;  // in one seed
  std::uint32_t same_order =
      0;  // so many passes may get the random bytes of this one, and need them
  bool has_given_passes = false;        // the user has set `passes`
  std::vector<SuiteSweep> sweeps = {};  // one for each suite that makes requests
};

// The latency of all links while a pass is measured, and on average during paced faults. It gives
// each request a time that shows in a JUnit file, so that a fault can be assigned to a case.
inline constexpr Duration paced_latency = std::chrono::microseconds(550);

}  // namespace piccolo::detail
