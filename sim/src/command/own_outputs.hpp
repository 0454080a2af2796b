#pragma once

// Freezes the files that a command's runs read, and keeps Piccolo's own output from them. A
// program that lists its directory would otherwise run differently after each campaign.

#include <span>
#include <string>
#include <string_view>

#include "piccolo/sim/detail/output_path.hpp"

namespace piccolo::sim {

// Names the frozen tree of a campaign, for a replay that the campaign starts.
inline constexpr const char* frozen_tree_variable = "PICCOLO_FROZEN_TREE";

// Replaces the current tree, if this is a command that runs worlds. Its own outputs are known by
// their paths, and those of earlier commands by their content.
void freeze_inputs(std::string_view command, std::span<const piccolo::detail::OutputPath> outputs);

}  // namespace piccolo::sim
