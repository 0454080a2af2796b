#pragma once

// A failing run that is being reduced: a scenario whose faults are values instead of lines.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/sim/detail/shrink.hpp"
#include "piccolo/sim/fault_plan.hpp"
#include "run/core_liveness.hpp"

namespace piccolo::sim {

struct FailingCase {
  Scenario scenario;  // without `listed` and `broken`
  FaultScene scene;
  FaultPlan plan;
  std::vector<BrokenHost> broken;  // hosts that do not recover
  // Faults of all links. They last for the whole fault phase, however long that becomes.
  FaultPlan network = {};

  // The complete scenario, including the faults.
  Scenario whole() const;
  ShrinkSize size() const;
};

using FailingCases = std::vector<FailingCase>;

// The case with each of these faults in place of the one at `index`.
FailingCases instead_of(const FailingCase& from, std::size_t index,
                        const std::vector<Fault>& others);

// A few times up to which simpler cases may share their past: they change the world, or else the
// faults from one of them on. Sorted.
std::vector<Duration> moments_of_change(const FailingCase& of, Duration fails_at);

// The run of a seed, with everything that the seed chooses. If its faults wait until the system
// works, this runs the seed until then: in a worker process, if `fork`, and unless `plan` has
// `RunReply::plan` already. Throws the exceptions of
// `build`.
FailingCase case_of(const WorldDescription& world, const Scenario& scenario, std::uint64_t seed,
                    bool fork, const std::vector<std::string>* plan = nullptr);

// Moves the faults to another scenario of the same world, which can have other hosts. Faults of
// missing hosts are removed or, if `renamed`, moved to hosts without faults. Returns nothing if the
// world cannot be built with this scenario.
std::optional<FailingCase> moved_to(const WorldDescription& world, Scenario scenario,
                                    std::uint64_t seed, const FailingCase& from, bool renamed);

}  // namespace piccolo::sim
