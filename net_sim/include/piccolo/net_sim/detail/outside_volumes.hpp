#pragma once

// The files that a recreated host loses.

#include <string_view>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::detail {

// The host's disk already has what its first start wrote, so a recreation leaves only the volumes.
void note_first_start(World& world, HostId host);

// The end of the text of `Observer::disk_lost` if the cause was not a power loss, but a recreated
// host or a stateless node. The path of the file comes before it, between backticks.
inline constexpr std::string_view lost_outside_volumes =
    " was lost because it is outside the volumes";

}  // namespace piccolo::detail
