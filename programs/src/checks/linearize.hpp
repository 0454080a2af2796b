#pragma once

// Checks the operations of clients with `check_linearizable`: each key is a register that has no
// value at first.

#include <functional>
#include <span>
#include <string>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/client_operation.hpp"

namespace piccolo::programs {

// Calls `violated` with a text for each key that is not linearizable, until the run has failed.
// Returns a line if a key is undecided. `operations`: in the order of their calls.
std::string linearize(std::span<const sim::ClientOperation> operations, const World& world,
                      const std::function<void(std::string text, TimePoint cause_at)>& violated);

}  // namespace piccolo::programs
