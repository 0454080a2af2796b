#pragma once

// For emulations of an operating system: what all hosts of a world have in common.

#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::detail {

// Like `host_states`, but no fault clears them.
HostStates& world_states(Env& env) noexcept;

}  // namespace piccolo::detail
