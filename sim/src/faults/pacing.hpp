#pragma once

// The theme `paced`. Faults at random times mostly hit the first cases of a fast test suite, and
// never the last ones of a slow suite. So this theme places them by the suite's requests instead,
// about one in each case.

#include <cstdint>

#include "faults/system_traits.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/link_model.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {

class Pacing {
 public:
  // Whether the system has a measured suite, and the user allows faults that can be paced.
  static bool is_possible(const FaultSet& kinds, const FaultProfile& profile,
                          const SystemTraits& traits);
  // The same for the sweep.
  static bool can_sweep(const FaultSet& kinds, const FaultProfile& profile,
                        const SystemTraits& traits);
  static LinkOptions link() noexcept;

  // The traits must have a `pass`, which must outlive this.
  Pacing(std::uint64_t seed, const SystemTraits& traits) noexcept;

  // The fault phase ends after this many passes that have run most of their cases, or after
  // `passes_max` of any kind.
  std::uint32_t passes() const noexcept { return passes_; }
  std::uint32_t passes_max() const noexcept;
  // A limit for the fault phase of a paced seed or a sweep, which its passes should end first.
  static Duration longest_phase(const detail::SuitePass& pass, std::uint32_t passes) noexcept;
  // They all wait for their requests from `scene.earliest` on.
  FaultPlan faults(const FaultScene& scene, const FaultSet& kinds, const FaultProfile& profile,
                   Draws draws) const;

 private:
  const detail::SuitePass* pass_;
  std::uint64_t faults_per_pass_;
  std::uint32_t passes_;
};

}  // namespace piccolo
