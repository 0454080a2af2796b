#pragma once

// The world of Piccolo itself: a cluster of its nodes, in which every node must find every other.

#include <functional>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/node/parts.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// The world `piccolo`. Its parameter `nodes` is 2 to 64. `parts` are the parts of the tested nodes.
// If `Scenario::config` has the text of a config.toml, each of its `hosts` becomes a node, with its
// timing and limits. Otherwise the seed chooses them.
WorldDescription cluster_world(NodeParts parts = {});
// The same, with other programs as nodes: for example, the executable that users run.
WorldDescription cluster_world_of(std::function<Program(const NodeConfig&)> node);

}  // namespace piccolo::sim
