#pragma once

// Deprecated names of piccolo/sim/fault_plan.hpp, which includes this file.

#include <functional>
#include <memory>
#include <string_view>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/fault_plan.hpp"

namespace piccolo {

// Injects each fault of the plan at its time; a `Moment` is ignored. `note` receives a line when a
// fault begins or ends, and may be empty. Once `*called_off` is true, no more faults begin.
[[deprecated("use Scenario::listed, or World::at and World::inject")]] void schedule(
    World& world, FaultPlan plan, const FaultScene& scene,
    const std::function<void(std::string_view)>& note,
    const std::shared_ptr<const bool>& called_off = nullptr);

// How long after the end of the plan a name server may still answer.
[[deprecated("use World::run_until_idle")]] Duration aftermath(const FaultPlan& plan) noexcept;

}  // namespace piccolo
