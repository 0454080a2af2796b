#pragma once

#include <string_view>

namespace piccolo::detail {

// The end of the text of `Observer::disk_lost` if the cause was not a power loss, but a recreated
// host or a stateless node. The path of the file comes before it, between backticks.
inline constexpr std::string_view lost_outside_volumes =
    " was lost because it is outside the volumes";

}  // namespace piccolo::detail
